package io.pika.node.storage.history;

import java.util.Objects;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Cache;
import io.pika.core.rpc.HistoryProto.BucketTable;
import io.pika.core.rpc.HistoryProto.ListTablesReply;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.ObjectName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;

/** Finds the tables of all clusters in an object store, for a recovery without the manager's metadata. Thread-safe. */
public final class Catalog {
  static final String RECOVERED_DIRECTORY = "recovered/";
  private static final String TENANTS = "tenants/";
  private static final String TABLES = "tables/";
  private static final Pattern TABLE_PREFIX = Pattern
      .compile("[\\w-]+/" + TENANTS + "[\\w-]+/" + TABLES + "[\\w-]+/");
  private static final int PAGE_TABLES = 32;
  private static final int MAX_FOLLOWED_TABLES = 20_000;
  /** Leaves room in the reply for one more descriptor of the largest size. */
  private static final int PAGE_BYTES = 1 << 20;

  private interface Cut {
    Manifest of(Manifest head) throws StorageException;
  }

  private final BlockStore blocks;
  private final References references;
  /** They remember their heads, so that a standby's rounds do not list past the delete markers of a versioned bucket. */
  private final Cache<String, Manifests> followed = Caffeine.newBuilder().maximumSize(MAX_FOLLOWED_TABLES)
      .build();

  public Catalog(BlockStore blocks) {
    this.blocks = blocks;
    this.references = new References(blocks);
  }

  public static boolean isTablePrefix(String prefix) {
    return TABLE_PREFIX.matcher(prefix).matches();
  }

  /** One page of tables with a prefix above this one. A page may be empty without being the last. */
  public ListTablesReply list(String after) throws StorageException {
    ListTablesReply.Builder page = ListTablesReply.newBuilder();
    int examined = 0;
    for (String tenant : tenants(after)) {
      for (String prefix : blocks.listDirectories(tenant + TABLES)) {
        if (prefix.compareTo(after) > 0 && isTablePrefix(prefix)) {
          describe(prefix, head -> head).ifPresent(page::addTables);
          if (++examined == PAGE_TABLES || page.build().getSerializedSize() >= PAGE_BYTES) {
            return page.setNext(prefix).build();
          }
        }
      }
    }
    return page.build();
  }

  /** The directories of the tenants that may have a table above this prefix. */
  private NavigableSet<String> tenants(String after) throws StorageException {
    NavigableSet<String> tenants = new TreeSet<>();
    for (String cluster : blocks.listDirectories("")) {
      if (!cluster.startsWith(".") && reaches(cluster, after)) {
        blocks.listDirectories(cluster + TENANTS).stream().filter(tenant -> reaches(tenant, after))
            .forEach(tenants::add);
      }
    }
    return tenants;
  }

  private static boolean reaches(String directory, String after) {
    return directory.compareTo(after) > 0 || after.startsWith(directory);
  }

  /** One table of a replicated bucket, as far as its objects have arrived. */
  public ListTablesReply arrived(String prefix) throws StorageException {
    followed.asMap().computeIfAbsent(prefix, _ -> new Manifests(blocks, prefix));
    return ListTablesReply.newBuilder()
        .addAllTables(
            describe(prefix, head -> ManifestContents.arrived(blocks, prefix, head)).stream().toList())
        .build();
  }

  private Optional<BucketTable> describe(String prefix, Cut cut) throws StorageException {
    if (new Manifests(blocks, prefix).isDropped()) {
      return Optional.empty();
    }
    BucketTable.Builder table = BucketTable.newBuilder().setPrefix(prefix)
        .setClusterId(prefix.substring(0, prefix.indexOf('/')));
    try {
      new Descriptors(blocks, prefix).newest().ifPresent(table::setTableDescriptor);
      for (String key : new Listing(blocks, prefix + RECOVERED_DIRECTORY).toList()) {
        references.find(key).ifPresent(marker -> table.addRecoveredAs(marker.getHolderPrefix()));
      }
      Optional<Manifest> head = head(prefix);
      if (head.isEmpty()) {
        return Optional.empty();
      }
      table.setState(ManifestContents.summarize(cut.of(head.get())));
      if (!table.hasTableDescriptor()) {
        table.setError("the descriptor of table '" + head.get().getTableName() + "' is missing from " + prefix
            + Descriptors.DIRECTORY);
      }
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      table.setError(String.valueOf(e.getMessage()));
    }
    return Optional.of(table.build());
  }

  /** The newest manifest of a table whose WAL is not available: number 0 if it never uploaded one, empty if there is no such table. */
  public Optional<Manifest> head(String prefix) throws StorageException {
    Manifests manifests = Objects.requireNonNullElseGet(followed.getIfPresent(prefix),
        () -> new Manifests(blocks, prefix));
    if (manifests.isDropped()) {
      return Optional.empty();
    }
    Optional<Manifest> head = manifests.newest();
    if (head.isPresent() || new Descriptors(blocks, prefix).newest().isEmpty()) {
      return head;
    }
    // A crash during the first upload looks the same, but a lost manifest must never pass for an empty table.
    if (new Listing(blocks, prefix + ObjectName.DATA).hasNext() || !references.links(prefix).isEmpty()) {
      throw StorageException
          .broken("the table has data, but its manifest is missing from " + prefix + ObjectName.MANIFESTS);
    }
    return Optional.of(Manifest.getDefaultInstance());
  }

  /** The marker outlives the target, so that a later recovery does not bring back a table that was recovered and then dropped. */
  public void markRecovered(String prefix, String targetPrefix) throws StorageException {
    UUID id = UUID.nameUUIDFromBytes(targetPrefix.getBytes(StandardCharsets.UTF_8));
    references.put(prefix + RECOVERED_DIRECTORY + id + ".marker", targetPrefix, List.of());
  }
}
