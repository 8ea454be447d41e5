package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The manifests under one prefix. Only the newest, the head, stays in {@code manifests/}, so finding it does not depend on the length of
 * the history. A manifest that is followed by a new image is archived first; any other is contained in its successor. Thread-safe.
 */
public final class Manifests {
  private static final int HEAD_READ_ATTEMPTS = 3;

  private final BlockStore blocks;
  private final String prefix;
  /** The newest manifest has at least this number, unless the table was deleted. */
  private volatile long knownHead;

  public Manifests(BlockStore blocks, String prefix) {
    this.blocks = blocks;
    this.prefix = prefix;
  }

  /** The numbers of the head and of predecessors that are not deleted yet. */
  public NavigableSet<Long> numbers() throws StorageException {
    return numbersFrom(0);
  }

  /** In a versioned bucket, a listing from the start would pass a delete marker for each earlier manifest. */
  public NavigableSet<Long> numbersFrom(long lowest) throws StorageException {
    NavigableSet<Long> numbers = new TreeSet<>();
    String after = lowest <= 1 ? "" : ObjectName.manifest(prefix, lowest - 1);
    for (String key : new Listing(blocks, prefix + ObjectName.MANIFESTS, after).toList()) {
      ObjectName.parse(prefix, key).ifPresent(name -> numbers.add(name.number()));
    }
    return numbers;
  }

  public void noteHead(long number) {
    knownHead = Math.max(knownHead, number);
  }

  public Optional<Manifest> newest() throws StorageException {
    for (int attempt = 0; attempt < HEAD_READ_ATTEMPTS; attempt++) {
      NavigableSet<Long> numbers = numbersFrom(knownHead);
      if (numbers.isEmpty() && knownHead > 1) {
        numbers = numbers();
      }
      if (numbers.isEmpty()) {
        return Optional.empty();
      }
      Optional<Manifest> head = find(ObjectName.manifest(prefix, numbers.last()), numbers.last());
      if (head.isPresent()) {
        noteHead(numbers.last());
        return head;
      }
    }
    throw StorageException
        .unavailable("the newest manifest under " + prefix + " was superseded during the read");
  }

  private Optional<Manifest> find(String key, long number) throws StorageException {
    Optional<Manifest> manifest = blocks.findMessage(Block.MANIFEST, key, Manifest.parser());
    if (manifest.isPresent() && manifest.get().getNumber() != number) {
      throw Block.damaged(key, "it contains manifest " + manifest.get().getNumber());
    }
    return manifest;
  }

  public void archive(Manifest manifest) throws StorageException {
    blocks.putManifest(ArchivedManifest.of(manifest).key(prefix), manifest);
  }

  public Manifest read(ArchivedManifest archived) throws StorageException {
    return find(archived).orElseThrow(() -> expired(archived.number()));
  }

  Optional<Manifest> find(ArchivedManifest archived) throws StorageException {
    return find(archived.key(prefix), archived.number());
  }

  /** Gives up the oldest archived manifest without a write. Its objects may be collected from then on. */
  public void delete(ArchivedManifest archived) throws StorageException {
    blocks.delete(archived.key(prefix));
  }

  /** The next retained manifest of the archive, or the head. */
  public Manifest firstAfter(Manifest head, ArchivedManifest archived) throws StorageException {
    return firstRetained(head, archived.key(prefix), _ -> true);
  }

  /** One page of the archive, including expired manifests that are not deleted yet. */
  public List<ArchivedManifest> oldestArchived() throws StorageException {
    return blocks.listKeys(prefix + ArchivedManifest.DIRECTORY, "", Listing.PAGE_KEYS).stream()
        .flatMap(key -> ArchivedManifest.parse(key).stream()).toList();
  }

  /** The archived manifests that the head's last fold and the merges after it have replaced, oldest first. At most one page. */
  List<ArchivedManifest> archivedSinceFold(Manifest head) throws StorageException {
    String after = new ArchivedManifest(head.getImage().getWalEnd(), 0, 0).key(prefix);
    return blocks.listKeys(prefix + ArchivedManifest.DIRECTORY, after, Listing.PAGE_KEYS).stream()
        .flatMap(key -> ArchivedManifest.parse(key).stream()).toList();
  }

  /** The head if its image ends at or before the offset, otherwise the manifest with the offset in its deltas. */
  public Manifest atOffset(Manifest head, long offset) throws StorageException {
    return findAtOffset(head, offset)
        .orElseThrow(() -> StorageException
            .unavailable("WAL offset " + offset + " is no longer retained under " + prefix));
  }

  /** The same, but empty if the offset has expired. */
  public Optional<Manifest> findAtOffset(Manifest head, long offset) throws StorageException {
    Manifest found = head.getImage().getWalEnd() <= offset
        ? head
        : firstRetained(head, new ArchivedManifest(offset + 1, 0, 0).key(prefix), _ -> true);
    return Optional.of(found).filter(manifest -> manifest.getImage().getWalEnd() <= offset);
  }

  /** The manifest with the first record after a time in its deltas, or the head if there is no such record. */
  public Manifest atTime(Manifest head, long timeMs) throws StorageException {
    if (head.getImage().getTimeMs() <= timeMs) {
      return head;
    }
    Manifest found = firstRetained(head, "", archived -> archived.timeMs() > timeMs);
    if (found.getImage().getTimeMs() > timeMs) {
      if (isDropped() || newest().filter(now -> now.getHistoryFrom() > head.getHistoryFrom()).isPresent()) {
        throw expired(head.getHistoryFrom());
      }
      throw StorageException.broken("the manifest for " + Instant.ofEpochMilli(timeMs) + " is missing from "
          + prefix + ArchivedManifest.DIRECTORY);
    }
    return found;
  }

  Manifest oldestRetained(Manifest head) throws StorageException {
    return firstRetained(head, "", _ -> true);
  }

  private Manifest firstRetained(Manifest head, String after, Predicate<ArchivedManifest> wanted)
      throws StorageException {
    for (Listing keys = new Listing(blocks, prefix + ArchivedManifest.DIRECTORY, after); keys.hasNext();) {
      String key = keys.next();
      Optional<Long> number = ArchivedManifest.parse(key).filter(wanted).map(ArchivedManifest::number);
      if (number.isPresent() && number.get() >= head.getHistoryFrom()) {
        return number.get() >= head.getNumber()
            ? head
            : find(key, number.get()).orElseThrow(() -> expired(number.get()));
      }
    }
    return head;
  }

  /** An object that is missing because its manifest has expired needs a retry, not an operator. */
  public StorageException diagnose(StorageException failure, long number) throws StorageException {
    boolean collected = failure.kind() == StorageException.Kind.BROKEN
        && (isDropped() || precedesHistory(number));
    return collected ? expired(number) : failure;
  }

  /** Also true for a manifest that the oldest retained one contains. A retry then reads that one, and finds any damage again. */
  public boolean precedesHistory(long number) throws StorageException {
    Manifest head = newest().orElse(null);
    return head != null && number < head.getNumber() && (number < head.getHistoryFrom()
        || oldestArchived().stream().noneMatch(archived -> archived.number() <= number));
  }

  /** Success proves that no collection of the manifest's objects had started before this call. */
  void checkRetained(Manifest content) throws StorageException {
    long number = content.getNumber();
    Manifest head = isDropped() ? null : newest().orElse(null);
    if (head == null || head.getHistoryFrom() > number) {
      throw expired(number);
    }
    if (!head.getImage().equals(content.getImage())) {
      // In a full store, a collection starts by deleting the archived manifest that contains this one.
      Manifest archived = firstRetained(head, new ArchivedManifest(content.getWalEnd(), 0, 0).key(prefix),
          each -> each.number() >= number);
      if (!archived.getImage().equals(content.getImage())) {
        throw expired(number);
      }
    }
  }

  /** Whether a branch or a standby keeps some of the objects. */
  public boolean hasReferences() throws StorageException {
    return new References(blocks).exist(prefix);
  }

  boolean isDropped() throws StorageException {
    return new Listing(blocks, prefix + GarbageCollector.TOMBSTONE_DIRECTORY).hasNext();
  }

  private StorageException expired(long number) {
    return StorageException
        .unavailable("manifest " + number + " under " + prefix + " expired during the read");
  }
}
