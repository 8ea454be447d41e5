package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups in an object store, of all clusters that share it. A backup exists once it has an entry. While it is being written or
 * deleted, a marker lets its cluster find the objects after a crash. Thread-safe.
 *
 * <pre>
 * backups/catalog/ID/VERSION.backup
 * backups/pending/CLUSTER/ID
 * </pre>
 */
final class Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
  private static final String ENTRIES = "backups/catalog/";
  private static final Pattern ENTRY = Pattern.compile(ENTRIES + "([^/]+)/\\d{16}\\.backup");
  private static final int PAGE_SIZE = 1000;
  private static final int MAX_CACHED_ENTRIES = 20_000;
  private static final int READ_ATTEMPTS = 3;

  private final BlockStore blocks;
  private final String markers;
  /** Entries without their descriptors, by object key. Only listings use it. */
  private final Map<String, Backup> summaries = new ConcurrentHashMap<>();

  Catalog(BlockStore blocks, String clusterId) {
    this.blocks = blocks;
    this.markers = "backups/pending/" + clusterId + "/";
  }

  Optional<Backup> find(String id) throws StorageException {
    // An archive may replace the entry during the listing, or before the read.
    for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
      List<String> versions = versions(id);
      Optional<Backup> entry = versions.isEmpty()
          ? Optional.empty()
          : blocks.findMessage(Block.BACKUP, versions.getLast(), Backup.parser());
      if (entry.isPresent()) {
        return entry;
      }
    }
    return Optional.empty();
  }

  Backup require(String id) throws StorageException {
    return find(id)
        .orElseThrow(() -> StorageException.broken("there is no backup " + id + " in " + blocks.location()));
  }

  private List<String> versions(String id) throws StorageException {
    return blocks.listKeys(ENTRIES + id + "/").stream().filter(ENTRY.asMatchPredicate()).toList();
  }

  /** A page in descending order of ids. An unreadable entry is reported and does not hide the others. */
  BackupAnswer.Builder list(String before) throws StorageException {
    TreeMap<String, String> newest = new TreeMap<>();
    for (String key : blocks.listKeys(ENTRIES)) {
      Matcher entry = ENTRY.matcher(key);
      if (entry.matches()) {
        newest.put(entry.group(1), key);
      }
    }
    summaries.keySet().retainAll(Set.copyOf(newest.values()));
    BackupAnswer.Builder page = BackupAnswer.newBuilder();
    for (Map.Entry<String, String> entry : (before.isEmpty() ? newest : newest.headMap(before, false))
        .reversed().entrySet()) {
      try {
        summary(entry.getKey(), entry.getValue()).ifPresent(page::addBackups);
      } catch (StorageException e) {
        if (e.kind() != StorageException.Kind.BROKEN) {
          throw e;
        }
        page.addProblems(e.getMessage());
      }
      if (page.getBackupsCount() + page.getProblemsCount() == PAGE_SIZE) {
        return page.setNext(entry.getKey());
      }
    }
    return page;
  }

  private Optional<Backup> summary(String id, String key) throws StorageException {
    Backup cached = summaries.get(key);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<Backup> summary = find(id).map(entry -> entry.toBuilder().clearDescriptors().build());
    if (summaries.size() < MAX_CACHED_ENTRIES) {
      summary.ifPresent(entry -> summaries.put(key, entry));
    }
    return summary;
  }

  /** Returns the newest entry, which is another writer's if that one took the version first. */
  Backup publish(Backup entry) throws StorageException {
    String key = String.format(Locale.ROOT, "%s%s/%016d.backup", ENTRIES, entry.getId(), entry.getVersion());
    blocks.putUnencrypted(Block.BACKUP, key, entry);
    for (String version : versions(entry.getId())) {
      if (version.compareTo(key) < 0) {
        blocks.delete(version);
      }
    }
    return require(entry.getId());
  }

  /** To be called before the first object is written. */
  BackupPrefix markPending(String id) throws StorageException {
    blocks.putUnencrypted(Block.BACKUP, markers + id, Backup.newBuilder().setId(id).build());
    return new BackupPrefix(id);
  }

  List<String> pending() throws StorageException {
    return blocks.listKeys(markers).stream().limit(PAGE_SIZE).map(key -> key.substring(markers.length()))
        .toList();
  }

  /** Works on a damaged backup too, since it reads none of its objects. */
  void delete(String id) throws StorageException {
    try {
      markPending(id);
    } catch (StorageException e) {
      // The store may be full. The manager's job repeats this call until it succeeds, so the objects are found without the marker.
      LOG.debug("Deleting backup {} without a marker", id, e);
    }
    deleteAll(versions(id));
    discard(id);
  }

  /** Removes the marker, and the objects unless the backup has an entry. */
  void discard(String id) throws StorageException {
    if (find(id).isEmpty()) {
      Series.leaveAll(blocks, id, null);
      String root = new BackupPrefix(id).root();
      List<String> page;
      do {
        page = blocks.listKeys(root, "", PAGE_SIZE);
        blocks.deleteAll(page);
      } while (page.size() == PAGE_SIZE);
    }
    blocks.delete(markers + id);
  }

  private void deleteAll(List<String> keys) throws StorageException {
    for (String key : keys) {
      blocks.delete(key);
    }
  }
}
