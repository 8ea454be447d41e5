package io.pika.tests.bench.run;

import io.pika.proxy.routing.SlotHash;
import io.pika.tests.bench.load.Distribution;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A loop over the files of a node's RocksDB with nothing around it: no network, no table, no lock. What the node is measured by when
 * most of its data is not in memory. Opened for reading while the node has nothing to write, and again when that has compacted its files.
 */
final class BareReads implements AutoCloseable {
  /** As io.pika.node.store.format.Layout has them: table, slot, the mark of a key's entry. */
  private static final int PREFIX_BYTES = Integer.BYTES + Short.BYTES + 1;
  private static final byte ENTRY = 1;
  private static final int DIGITS = 8;
  private static final int FILTER_BITS = 10;
  /** Keys for all threads together, which they go through again and again. */
  private static final int DRAWN = 1 << 21;
  private static final int BETWEEN_LOOKS = 64;
  /** What the node has not brought down yet is not in the files. */
  private static final double LEAST_FOUND = 0.8;

  static {
    RocksDB.loadLibrary();
  }

  private final Cache cache;
  private final BloomFilter filter = new BloomFilter(FILTER_BITS);
  private final Options options;
  private final Path directory;
  private List<Path> files;
  private RocksDB db;
  private final Keys keys;
  private final Distribution distribution;

  /** Keys of strings in one table. @param prefix before eight digits */
  record Keys(int table, int slots, String prefix) {
    byte[] encoded(int number) {
      String digits = Integer.toString(number);
      byte[] name = (prefix + "0".repeat(DIGITS - digits.length()) + digits)
          .getBytes(StandardCharsets.US_ASCII);
      return ByteBuffer.allocate(PREFIX_BYTES + name.length).putInt(table)
          .putShort((short) SlotHash.slot(name, slots)).put(ENTRY).put(name).array();
    }
  }

  /** @param cacheBytes of blocks */
  BareReads(Path directory, long cacheBytes, Keys keys, Distribution distribution) throws IOException {
    this.keys = keys;
    this.distribution = distribution;
    cache = new LRUCache(cacheBytes);
    options = new Options().setTableFormatConfig(
        new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter));
    this.directory = directory;
    files = files(directory);
    db = open(options, directory);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().endsWith(".sst")).sorted().toList();
    }
  }

  /** What the cache has of files that have stayed is kept. */
  private void followFiles() throws IOException {
    List<Path> now = files(directory);
    if (!now.equals(files)) {
      RocksDB anew = open(options, directory);
      db.close();
      db = anew;
      files = now;
    }
  }

  private static RocksDB open(Options options, Path directory) throws IOException {
    try {
      return RocksDB.openReadOnly(options, directory.toString());
    } catch (RocksDBException e) {
      throw new IOException("RocksDB's files in " + directory + " cannot be read: " + e.getMessage(), e);
    }
  }

  Distribution distribution() {
    return distribution;
  }

  /** Keys that were found a second. @param count of all keys */
  double perSecond(int count, int threads, Duration time, long seed)
      throws IOException, InterruptedException {
    followFiles();
    List<byte[][]> drawn = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int[] numbers = distribution.numbers(count, DRAWN / threads, seed + i);
      drawn.add(Arrays.stream(numbers).mapToObj(keys::encoded).toArray(byte[][]::new));
    }
    try (ExecutorService loops = Executors.newFixedThreadPool(threads)) {
      List<Future<Double>> rates = new ArrayList<>();
      for (byte[][] each : drawn) {
        rates.add(loops.submit(() -> loop(each, time.toNanos())));
      }
      double sum = 0;
      for (Future<Double> rate : rates) {
        sum += rate.get();
      }
      return sum;
    } catch (ExecutionException trouble) {
      throw new IOException("reading RocksDB's files failed: " + trouble.getMessage(), trouble);
    }
  }

  private double loop(byte[][] drawn, long nanos) throws RocksDBException, IOException {
    long start = System.nanoTime();
    long read = 0;
    long found = 0;
    while (System.nanoTime() - start < nanos) {
      for (int i = 0; i < BETWEEN_LOOKS; i++) {
        found += db.get(drawn[(int) (read++ % drawn.length)]) == null ? 0 : 1;
      }
    }
    if (found < LEAST_FOUND * read) {
      throw new IOException("only " + found + " of " + read + " keys are in the files");
    }
    return found * 1e9 / (System.nanoTime() - start);
  }

  @Override
  public void close() {
    db.close();
    options.close();
    filter.close();
    cache.close();
  }
}
