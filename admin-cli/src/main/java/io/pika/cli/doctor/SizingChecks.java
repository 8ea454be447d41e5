package io.pika.cli.doctor;

import io.pika.cli.show.Cells;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import io.pika.manager.rest.body.TableBody;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What large serverless tables need, by the rules of docs/sizing.md, and whether their storage servers have it. */
final class SizingChecks {
  private static final String SUBJECT = "sizing";
  private static final long GIB = 1L << 30;
  private static final List<Long> EXAMPLE_BYTES = List.of(10 * GIB, 100 * GIB, 1024 * GIB);
  private static final int EXAMPLE_VALUE_BYTES = 1024;
  private static final int MAX_CHECKED_TABLES = 3;
  /** The index has an entry for each block of data, and filter bits for each key. */
  private static final int DATA_BYTES_PER_INDEX_BYTE = 420;
  private static final double INDEX_BYTES_PER_KEY = 1.6;
  private static final double MIN_STORE_RATIO = 1.3;
  private static final int MAX_STORE_RATIO = 2;

  private record Sized(String name, long keys, long dataBytes, ServerlessBody.Tiering figures,
      ServerlessBody.Storage server) {}

  private SizingChecks() {}

  /** Nothing without a storage server that reports its index cache. */
  static List<Finding> look(List<ServerlessBody.Storage> servers, List<TableBody> tables) {
    List<ServerlessBody.Storage> known = servers.stream().filter(server -> indexCacheBytes(server) > 0)
        .toList();
    List<Finding> findings = new ArrayList<>();
    known.stream().min(Comparator.comparingLong(SizingChecks::indexCacheBytes)).ifPresent(smallest -> {
      findings.add(Finding.ok(SUBJECT,
          label(smallest) + " has " + Cells.bytes(indexCacheBytes(smallest)) + " of index memory and "
              + Cells.bytes(diskCacheBytes(smallest)) + " of disk cache; with values of 1 KB:"));
      EXAMPLE_BYTES.forEach(bytes -> findings.add(example(bytes)));
    });
    tables.stream().flatMap(table -> sized(table, known)).filter(table -> table.dataBytes() >= GIB)
        .sorted(Comparator.comparingLong(Sized::dataBytes).reversed()).limit(MAX_CHECKED_TABLES)
        .forEach(table -> findings.addAll(check(table)));
    return findings;
  }

  private static Finding example(long dataBytes) {
    long indexBytes = indexBytes(dataBytes, dataBytes / EXAMPLE_VALUE_BYTES);
    return Finding.ok(SUBJECT,
        "a table of " + Cells.bytes(dataBytes) + " needs " + Cells.bytes(indexBytes) + " of index memory, "
            + Cells.bytes(diskCacheBytesFor(indexBytes)) + " of disk cache on S3, and "
            + Cells.bytes((long) (MIN_STORE_RATIO * dataBytes)) + " to "
            + Cells.bytes(MAX_STORE_RATIO * dataBytes) + " in the store plus history");
  }

  private static Stream<Sized> sized(TableBody table, List<ServerlessBody.Storage> servers) {
    TableBody.Serverless serverless = table.serverless();
    ServerlessBody.Tiering figures = serverless == null ? null : serverless.tiering();
    if (serverless == null || figures == null) {
      return Stream.empty();
    }
    return servers.stream().filter(server -> server.id() == serverless.storageNode())
        .map(server -> new Sized(table.name(), Objects.requireNonNullElse(table.keys(), 0L),
            Objects.requireNonNullElse(figures.dataBytes(), 0L), figures, server));
  }

  private static List<Finding> check(Sized table) {
    ServerlessBody.Storage server = table.server();
    long indexBytes = indexBytes(table.dataBytes(), table.keys());
    String needs = "table " + table.name() + " of " + Cells.bytes(table.dataBytes()) + " needs ";
    String has = ", and " + label(server) + " has ";
    String memory = needs + Cells.bytes(indexBytes) + " of index memory" + has
        + Cells.bytes(indexCacheBytes(server));
    List<Finding> findings = new ArrayList<>();
    findings.add(indexBytes <= indexCacheBytes(server)
        ? Finding.ok(SUBJECT, memory)
        : Finding.warn(SUBJECT, memory,
            "lookups also read index pages from disk; raise the server's memory"));
    Long freeBytes = server.tiering().storeFreeBytes();
    // History gives way to garbage.
    long growthBytes = MAX_STORE_RATIO * table.figures().liveBytes() - table.figures().coldBytes()
        - table.figures().historyBytes();
    if (freeBytes != null && freeBytes < growthBytes) {
      findings.add(Finding.warn(SUBJECT,
          needs + "up to " + Cells.bytes(growthBytes) + " more in the store for overwritten data" + has
              + Cells.bytes(freeBytes) + " free",
          "enlarge the disk of the object store"));
    }
    // A store with a disk of its own is read in place.
    if (freeBytes == null && diskCacheBytes(server) < diskCacheBytesFor(indexBytes)) {
      findings.add(Finding.warn(SUBJECT,
          needs + Cells.bytes(diskCacheBytesFor(indexBytes)) + " of disk cache" + has
              + Cells.bytes(diskCacheBytes(server)),
          "lookups fetch index pages from the object store; raise storage-cache"));
    }
    return findings;
  }

  private static long indexBytes(long dataBytes, long keys) {
    return dataBytes / DATA_BYTES_PER_INDEX_BYTE + (long) (INDEX_BYTES_PER_KEY * keys);
  }

  /** Recent writes may take a third of the cache. */
  private static long diskCacheBytesFor(long indexBytes) {
    return indexBytes / 2 * 3;
  }

  private static long indexCacheBytes(ServerlessBody.Storage server) {
    return Objects.requireNonNullElse(server.tiering().indexCacheBytes(), 0L);
  }

  private static long diskCacheBytes(ServerlessBody.Storage server) {
    return Objects.requireNonNullElse(server.tiering().cacheCapacityBytes(), 0L);
  }

  private static String label(ServerlessBody.Storage server) {
    return NodeBody.label(server.name(), server.id());
  }
}
