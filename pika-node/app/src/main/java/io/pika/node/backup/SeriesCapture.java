package io.pika.node.backup;

import io.pika.core.encryption.KeyId;
import io.pika.core.model.Table;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Contents;
import io.pika.core.rpc.BackupProto.ContentsPage;
import io.pika.core.rpc.BackupProto.Copy;
import io.pika.core.rpc.BackupProto.ScanCheckpoint;
import io.pika.core.rpc.BackupProto.SeriesManifest;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.codec.BlockHeader;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.history.Deltas;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to back up a serverless table by copying its packs and deltas unchanged. It skips those that the series' previous backup or an
 * earlier attempt has copied, and reads the new layers back, so that a damaged table gives no backup. One thread.
 */
final class SeriesCapture {
  private static final Logger LOG = LoggerFactory.getLogger(SeriesCapture.class);

  /**
   * What to back up.
   *
   * @param manifest its objects must stay until the attempt ends
   * @param incremental whether the backup shares copies with the table's other incremental backups
   */
  record Request(String backup, Table table, Manifest manifest, boolean incremental) {}

  private record Original(String key, long bytes) {}

  private final BackupStore store;
  private final BlockStore blocks;
  private final Catalog catalog;
  private final Request request;
  private final long checkpointBytes;
  private final Progress progress;
  /** Empty without encryption. */
  private final Optional<UUID> keyring;
  private final String seriesId;
  private final Series series;
  /** By the names of their copies. */
  private final NavigableMap<String, Original> originals = new TreeMap<>();

  SeriesCapture(BackupStore store, Catalog catalog, Request request, long checkpointBytes, Progress progress)
      throws StorageException {
    this.store = store;
    this.catalog = catalog;
    this.request = request;
    this.checkpointBytes = checkpointBytes;
    this.progress = progress;
    blocks = store.blocks().encryptingFor(request.table().id());
    keyring = blocks.keys().forWriting(request.table().id()).map(key -> key.id().keyring());
    // Turning encryption on starts a new series.
    seriesId = request.incremental()
        ? ContentsPages.nameOf(Objects.requireNonNull(request.table().serverless()).storage().prefix()
            + keyring.map(UUID::toString).orElse(""))
        : request.backup();
    series = new Series(blocks, seriesId);
  }

  /** Returns the manifest's key. Empty if the table must be rewritten instead, because its tenant's keys do not encrypt all of it. */
  Optional<String> run() throws StorageException {
    Images.objects(blocks, request.manifest().getImage()).forEach(this::addOriginal);
    for (Delta delta : request.manifest().getDeltasList()) {
      addOriginal(delta.getBlock().getObject(), delta.getBlock().getOffset() + delta.getBlock().getLength());
    }
    List<String> members = series.backups();
    try {
      Optional<SeriesManifest> previous = newestFinished(members);
      if (previous.isPresent()) {
        return capture(previous.get());
      }
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      if (!series.backups().containsAll(members)) {
        throw StorageException.unavailable("an earlier backup of the table was deleted meanwhile");
      }
      LOG.warn("Backup {} cannot build on the previous one, and copies the whole table: {}", request.backup(),
          e.getMessage());
    }
    return capture(SeriesManifest.getDefaultInstance());
  }

  private void addOriginal(String key, long bytes) {
    originals.put(ContentsPages.nameOf(key), new Original(key, bytes));
  }

  private Optional<SeriesManifest> newestFinished(List<String> members) throws StorageException {
    for (String id : members.reversed()) {
      Optional<Backup> finished = catalog.find(id).filter(backup -> backup.getSeries().equals(seriesId));
      if (finished.isPresent()) {
        return BackupStore.seriesManifest(blocks, finished.get().getManifest());
      }
    }
    return Optional.empty();
  }

  /** The previous backup is the default instance for a full copy. */
  private Optional<String> capture(SeriesManifest previous) throws StorageException {
    Contents contents = plan(previous);
    series.join(contents);
    if (previous.hasContents()) {
      series.checkJoined(previous.getContents());
    }
    List<Layer> newLayers = new ArrayList<>(Images.layers(request.manifest().getImage()));
    // An input of an open merge only loses keys.
    newLayers.removeIf(layer -> Images.layers(previous.getManifest().getImage()).stream()
        .anyMatch(old -> old.equals(layer) || (layer.hasRoot() && old.getRoot().equals(layer.getRoot()))));
    progress.restart("bytes");
    progress.expect(contents.getBytes() - contents.getSharedBytes()
        + newLayers.stream().mapToLong(Layer::getRawBytes).sum());
    if (!copyAll(contents)) {
      return Optional.empty();
    }
    SeriesManifest manifest = SeriesManifest.newBuilder().setManifest(request.manifest())
        .setContents(contents)
        .build();
    BackupStore.Source copied = store.open(manifest);
    for (Layer layer : newLayers) {
      readBack(copied, layer, previous.getContents().getBackup());
    }
    Deltas.read(copied.blocks(), request.manifest(), 0, request.manifest().getWalEnd(),
        (_, _) -> progress.checkNotCancelled());
    String key = ContentsPages.stem(contents) + BackupStore.SERIES_MANIFEST;
    blocks.putMessage(Block.BACKUP, key, manifest);
    return Optional.of(key);
  }

  /** Writes the pages that name a copy for each original. */
  private Contents plan(SeriesManifest previous) throws StorageException {
    Contents attempt = Contents.newBuilder().setVersion(Series.VERSION).setSeries(seriesId)
        .setBackup(request.backup()).setAttempt(UUID.randomUUID().toString())
        .setPages(originals.size() / Series.PAGE_KEYS + 1).build();
    ContentsPages existing = previous.hasContents()
        ? new ContentsPages(blocks, previous.getContents())
        : null;
    long bytes = 0;
    long sharedBytes = 0;
    Map.Entry<String, Original> next = originals.firstEntry();
    for (int number = 0; number < attempt.getPages(); number++) {
      progress.checkNotCancelled();
      ContentsPage.Builder page = ContentsPage.newBuilder();
      while (next != null && ContentsPages.pageOf(next.getKey(), attempt.getPages()) == number) {
        Copy shared = existing == null ? null : existing.find(next.getKey());
        Copy copy = shared == null ? ownCopy(next.getKey(), next.getValue()) : shared;
        page.addCopies(copy);
        bytes += copy.getBytes();
        sharedBytes += shared == null ? 0 : shared.getBytes();
        next = originals.higherEntry(next.getKey());
      }
      blocks.putUnencrypted(Block.BACKUP, ContentsPages.key(attempt, number), page.build());
    }
    return attempt.toBuilder().setBytes(bytes).setSharedBytes(sharedBytes).build();
  }

  private Copy ownCopy(String name, Original original) {
    String extension = original.key().endsWith(".delta") ? ".delta" : ".pack";
    return Copy.newBuilder().setFile(name + "." + request.backup() + extension)
        .setBytes(original.bytes() + Integer.BYTES).build();
  }

  /** Returns false at the first object that is not encrypted as a backup must be. */
  private boolean copyAll(Contents contents) throws StorageException {
    ContentsPages pages = new ContentsPages(blocks, contents);
    Series.Stored stored = series.new Stored();
    for (Map.Entry<String, Original> original : originals.entrySet()) {
      Copy copy = Objects.requireNonNull(pages.find(original.getKey()));
      if (copy.equals(ownCopy(original.getKey(), original.getValue()))) {
        if (!stored.has(copy) && !copy(original.getValue(), copy)) {
          return false;
        }
        progress.advance(copy.getBytes());
      } else if (!stored.has(copy)) {
        throw series.missing(copy);
      }
    }
    return true;
  }

  private boolean copy(Original original, Copy copy) throws StorageException {
    try (Spool content = blocks.newSpool()) {
      blocks.download(original.key(), original.bytes(), content);
      if (keyring.isPresent() && !BlockHeader.keyOf(content.content()).map(KeyId::keyring).equals(keyring)) {
        return false;
      }
      series.write(copy, content);
      return true;
    }
  }

  /** Decodes every entry of a layer from the copies. Which copies those are depends on the previous backup. */
  private void readBack(BackupStore.Source copied, Layer layer, String previous) throws StorageException {
    ScanCheckpoints checkpoints = new ScanCheckpoints(blocks, catalog, request.backup(),
        UUID.nameUUIDFromBytes(layer.toByteArray()) + previous);
    ScanCheckpoint from = checkpoints.latest();
    ImageReader reader = new ImageReader(copied.blocks(), Image.newBuilder().addLayers(layer).build());
    long bytes = from.getBytes();
    long savedBytes = bytes;
    progress.advance(bytes);
    try (ResumableScan entries = new ResumableScan(reader, request.manifest().getSlotsList(), from)) {
      while (entries.next()) {
        if (bytes - savedBytes >= checkpointBytes) {
          checkpoints.save(entries.checkpoint().setBytes(bytes).build());
          savedBytes = bytes;
        }
        bytes += entries.entryBytes();
        progress.advance(entries.entryBytes());
      }
    }
    progress.advance(Math.max(0, layer.getRawBytes() - bytes));
  }
}
