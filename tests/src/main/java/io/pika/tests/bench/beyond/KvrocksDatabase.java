package io.pika.tests.bench.beyond;

import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.server.Kvrocks;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A Kvrocks process with one data set. It starts without syncing its writes. */
final class KvrocksDatabase implements Database, AutoCloseable {
  private static final int BLOCK_CACHE_MB = 1024;
  private static final String SYNC = "rocksdb.write_options.sync";
  private static final Duration COUNT_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(50);

  private final Path directory;
  /** Volatile, because Ctrl-C closes it from another thread. */
  private volatile RedisServer server;

  KvrocksDatabase(Path directory) {
    this.directory = directory;
    server = Kvrocks.start(directory, BLOCK_CACHE_MB);
  }

  /** The setting cannot be changed in a running server. */
  void restartWithSync() throws IOException, InterruptedException {
    settle();
    close();
    server = Kvrocks.start(directory, BLOCK_CACHE_MB, SYNC, "yes");
    try (RespConnection client = server.connect()) {
      RespValue setting = client.call("CONFIG", "GET", SYNC);
      if (!setting.items().contains(RespValue.bulk("yes"))) {
        throw new IOException("Kvrocks does not sync: " + setting);
      }
    }
    settle();
  }

  @Override
  public Target target() {
    return new Target("Kvrocks", server.port(), List.of(server.pid()));
  }

  @Override
  public List<String> login() {
    return List.of();
  }

  /** Kvrocks counts in the background, and meanwhile reports its previous result. Call this only after keys were added. */
  @Override
  public long countKeys() throws IOException, InterruptedException {
    try (RespConnection client = server.connect()) {
      long previous = client.call("DBSIZE").number();
      RespValue started = client.call("DBSIZE", "scan");
      if (started.isError()) {
        throw new IOException("Kvrocks does not count its keys: " + started);
      }
      long deadline = System.nanoTime() + COUNT_TIMEOUT.toNanos();
      long keys = previous;
      while (keys == previous && System.nanoTime() - deadline < 0) {
        Thread.sleep(POLL);
        keys = client.call("DBSIZE").number();
      }
      return keys;
    }
  }

  @Override
  public void settle() throws InterruptedException {
    Quiet.await(target(), MAX_SETTLING);
  }

  @Override
  public boolean suspendAndWake(long keys) throws InterruptedException {
    settle();
    return false;
  }

  @Override
  public long storeGets() {
    return 0;
  }

  /** The tables and the live log. Archived logs are in a subdirectory. */
  @Override
  public long storedBytes() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("db"))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** Waits for the exit, which releases the directory's lock. */
  @Override
  public void close() {
    RedisServer stopped = server;
    List<ProcessHandle> running = ProcessHandle.current().children()
        .filter(child -> child.pid() == stopped.pid()).toList();
    stopped.close();
    for (ProcessHandle process : running) {
      process.onExit().join();
    }
  }
}
