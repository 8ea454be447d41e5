package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.Branches;
import io.pika.node.storage.history.Deltas;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.history.Manifests;
import io.pika.node.storage.history.ObjectCopies;
import java.util.Optional;

/** Gives a new table its first contents: a manifest, and a WAL that continues it. Every call may be repeated. */
public final class TableSeeder {
  /** As a point in time: all that the source's head has. */
  public static final long LATEST = Long.MAX_VALUE;

  /**
   * Where a branch starts.
   *
   * @param cutMs the branch ends before the first record that is later than this
   * @param timeMs the point in time that the branch stands for
   */
  public record Origin(String prefix, Manifest head, long cutMs, long timeMs) {}

  private interface Check {
    void run(Manifest head) throws StorageException;
  }

  private final StoredTable target;

  public TableSeeder(StoredTable target) {
    this.target = target;
  }

  /** Finishes an earlier attempt that got as far as the manifest. The source may have expired since. */
  public Optional<Manifest> resume() throws StorageException {
    Optional<Manifest> head = target.history.newest();
    return head.isEmpty() ? head : Optional.of(seedWal(head.get()));
  }

  /** Shares the origin's objects. */
  public Manifest branch(Origin origin) throws StorageException {
    Manifests source = new Manifests(target.blocks, origin.prefix());
    Manifest covering = source.atTime(origin.head(), origin.cutMs());
    try {
      Manifest content = target.withIdentity(cut(covering, origin.cutMs())).setOriginTimeMs(origin.timeMs())
          .build();
      ManifestContents.checkRecent(target.blocks, content);
      adoptKeys(content);
      return seedWal(new Branches(target.blocks).share(origin.prefix(), content, target.storage.prefix()));
    } catch (StorageException e) {
      throw source.diagnose(e, covering.getNumber());
    }
  }

  /** For a standby: takes the whole of a manifest that has {@link #arrived}, and copies its objects. */
  public Manifest follow(String sourcePrefix, Manifest arrived) throws StorageException {
    Manifest content = target.withIdentity(arrived)
        .setOriginTimeMs(Math.max(arrived.getTimeMs(), arrived.getOriginTimeMs())).build();
    adoptKeys(content);
    return seedWal(new Branches(target.blocks).copy(sourcePrefix, content, target.storage.prefix()));
  }

  private void adoptKeys(Manifest content) throws StorageException {
    for (String keyring : content.getKeyringsList()) {
      target.blocks.keys().adopt(target.table.id(), keyring);
    }
  }

  /** Checks that all objects of a seeded table exist, and returns its head. */
  public Manifest verify() throws StorageException {
    return checkHead(head -> ManifestContents.checkAll(target.blocks, head));
  }

  /** Like {@link #verify}, for a standby's table. Also makes the copies that it lacks, as far as their originals still exist. */
  public Manifest verifyCopies() throws StorageException {
    return checkHead(new ObjectCopies(target.blocks, target.storage.prefix())::complete);
  }

  private Manifest checkHead(Check check) throws StorageException {
    Manifest head = target.history.newest().orElseThrow(() -> StorageException
        .broken("object store " + target.blocks.location() + " has no manifest under "
            + target.storage.prefix()));
    try {
      check.run(head);
      return head;
    } catch (StorageException e) {
      throw target.diagnose(e, head.getNumber());
    }
  }

  /** See {@link ManifestContents#arrived}. The result has the slot checkpoints of what has arrived. */
  public Manifest arrived(String sourcePrefix, Manifest head) throws StorageException {
    Manifest arrived = ManifestContents.arrived(target.blocks, sourcePrefix, head);
    if (arrived.equals(head)) {
      return head;
    }
    RecordChain chain = new RecordChain(arrived.getImage().getSlotsList());
    Deltas.read(target.blocks, arrived, 0, arrived.getWalEnd(),
        (offset, records) -> chain.extend(records, "the delta at offset " + offset));
    return arrived.toBuilder().clearSlots().addAllSlots(chain.checkpoints()).build();
  }

  /** Takes objects that were written under the table's own prefix. */
  public Manifest adopt(Manifest content) throws StorageException {
    return seedWal(
        new Branches(target.blocks).start(target.storage.prefix(), target.withIdentity(content).build()));
  }

  private Manifest seedWal(Manifest head) throws StorageException {
    target.log.seed(head);
    target.manifests.offer(target.storage, head);
    return head;
  }

  /** The result is a prefix of the log even if the times of its records are not in order. */
  private Manifest cut(Manifest manifest, long cutMs) throws StorageException {
    if (manifest.getTimeMs() <= cutMs) {
      return manifest;
    }
    Image image = manifest.getImage();
    RecordChain chain = new RecordChain(image.getSlotsList());
    Manifest.Builder cut = manifest.toBuilder().clearDeltas().setWalEnd(image.getWalEnd())
        .setTimeMs(image.getTimeMs());
    for (Delta delta : manifest.getDeltasList()) {
      Deltas.read(target.blocks, manifest, delta.getWalStart(), delta.getWalEnd(), (offset, records) -> cut
          .setWalEnd(offset + chain.extendUntil(cutMs, records, "object " + delta.getBlock().getObject())));
      if (cut.getWalEnd() > delta.getWalStart()) {
        cut.setTimeMs(Math.max(cut.getTimeMs(), chain.timeMs()));
        cut.addDeltas(delta.toBuilder().setWalEnd(cut.getWalEnd()).setTimeMs(cut.getTimeMs()));
      }
      if (cut.getWalEnd() < delta.getWalEnd()) {
        break;
      }
    }
    return cut.clearSlots().addAllSlots(chain.checkpoints()).build();
  }
}
