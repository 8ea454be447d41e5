package io.pika.testkit.process;

import io.pika.testkit.wire.RespConnection;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * The JVM's AOT caches of a manager and of a node as tests run them: a start without one takes seconds of processor time, and tests start
 * hundreds. The first test that starts a cluster makes them, for all test processes and for later runs, until a jar changes.
 *
 * @param directory what is missing there is done without
 */
record StartCaches(Path directory, Use use) {
  static final StartCaches NONE = new StartCaches(Path.of("no-start-caches"), Use.READ);

  /** Names the directory of those that all share; without it there are none. */
  private static final String SETTING = "pika.test.start.caches";
  private static final String MADE_FROM = "made-from";
  private static final String CACHE = "-XX:AOTCache=";
  private static final String LIBRARIES = "-Djava.library.path=";
  private static final Duration WRITING = Duration.ofMinutes(2);

  /** What a start does with a cache. */
  enum Use {
    READ, MAKE
  }

  /** A run whose processes write the caches. */
  interface Training {
    void run(StartCaches caches) throws IOException;
  }

  /** Prepared by whoever asks first in this process. */
  private static final class Shared {
    static final StartCaches CACHES = System.getProperty(SETTING) == null
        ? NONE
        : prepare(Path.of(System.getProperty(SETTING)), JavaProcess.classPath(), StartCaches::make);
  }

  static StartCaches shared() {
    return Shared.CACHES;
  }

  /** Only the first node writes the cache. */
  StartCaches ofNode(int number) {
    return use == Use.MAKE && number > 1 ? NONE : this;
  }

  /** For the command line of a JVM. */
  List<String> arguments(String mainClass) {
    Path cache = directory.resolve(mainClass + ".aot");
    return switch (use) {
      case MAKE -> List.of("-XX:AOTCacheOutput=" + cache);
      case READ -> Files.exists(cache) ? List.of(CACHE + cache, LIBRARIES + directory) : List.of();
    };
  }

  /** For a process of another build, which the caches do not fit. */
  static List<String> removeFrom(List<String> arguments) {
    return arguments.stream().filter(each -> !each.startsWith(CACHE) && !each.startsWith(LIBRARIES)).toList();
  }

  /** JDK 25.0.3 accepts a cache that was made from other jars, so this returns none that does not match the class path. */
  static StartCaches prepare(Path directory, String classPath, Training training) {
    try {
      String jars = jars(classPath);
      if (jars.isEmpty()) {
        return NONE;
      }
      Files.createDirectories(directory);
      // Test processes run side by side: the others wait.
      try (FileChannel channel = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE,
          StandardOpenOption.WRITE); FileLock _ = channel.lock()) {
        Path madeFrom = directory.resolve(MADE_FROM);
        if (!Files.exists(madeFrom) || !Files.readString(madeFrom).equals(jars)) {
          Files.deleteIfExists(madeFrom);
          deleteCaches(directory);
          training.run(new StartCaches(directory, Use.MAKE));
          Files.writeString(madeFrom, jars);
        }
      }
    } catch (IOException trouble) {
      throw new UncheckedIOException("no caches for fast starts in " + directory, trouble);
    }
    return new StartCaches(directory, Use.READ);
  }

  private static void deleteCaches(Path directory) throws IOException {
    try (DirectoryStream<Path> caches = Files.newDirectoryStream(directory, "*.aot")) {
      for (Path cache : caches) {
        Files.delete(cache);
      }
    }
  }

  /** The runtime, and each jar with its time and checksum. Empty if classes come from a directory, of which the JVM makes no cache. */
  private static String jars(String classPath) throws IOException {
    List<String> jars = new ArrayList<>(List.of(System.getProperty("java.home") + " " + Runtime.version()));
    for (String entry : classPath.split(File.pathSeparator)) {
      Path jar = Path.of(entry);
      if (!Files.isRegularFile(jar)) {
        return "";
      }
      jars.add(jar + " " + Files.getLastModifiedTime(jar) + " " + checksum(jar));
    }
    return String.join("\n", jars);
  }

  private static long checksum(Path file) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
      in.transferTo(OutputStream.nullOutputStream());
      return in.getChecksum().getValue();
    }
  }

  /** A first run, after which each process writes down what it has loaded. */
  private static void make(StartCaches caches) throws IOException {
    TestCluster.Builder layout = TestCluster.of(0).node("node-1", "data,gateway,wal,storage")
        .node("compute-1", "compute").nodeSetting("wake-timeout", "25s").nodeSetting("shutdown-timeout", "1s")
        .startCaches(caches);
    try (ServerlessCluster serverless = ServerlessCluster.prepare(layout).withEncryption()) {
      TestCluster cluster = serverless.processes();
      Path unpacked = Files.createDirectory(cluster.node(1).dir().resolveSibling("native"));
      cluster.node(1).setEnvironment(Map.of("ROCKSDB_SHAREDLIB_DIR", unpacked.toString()));
      serverless.startAll();
      caches.keepRocksDb(unpacked);
      serverless.pool().stopRefilling();
      serverless.createTable("training");
      try (RespConnection client = cluster.node(1).connect()) {
        for (String request : List.of("SET greeting hello", "GET greeting", "INFO", "DBSIZE",
            "SELECT training", "SET greeting hello")) {
          client.call(request.split(" "));
        }
      }
      cluster.api().post("/tables/training/suspend", Map.of()).good();
      serverless.awaitState("training", "suspended");
      Stream.of(cluster.node(1), cluster.manager()).parallel()
          .forEach(each -> each.process().terminate(WRITING));
    }
  }

  /** Otherwise each start unpacks the library, and each kill leaves a copy behind. */
  private void keepRocksDb(Path unpacked) throws IOException {
    try (Stream<Path> files = Files.list(unpacked)) {
      Files.copy(files.findFirst().orElseThrow(), directory.resolve(System.mapLibraryName("rocksdbjni")),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
