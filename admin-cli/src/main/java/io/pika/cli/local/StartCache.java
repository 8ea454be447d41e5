package io.pika.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a training run prepares so that processes start fast: for each program the JVM's AOT cache of its classes, a node's jars as one, and
 * RocksDB's library, which otherwise every start unpacks. All of it can be missing: then a start only takes longer. The JVM may accept a cache
 * that was made from other jars, so only the directory that the launcher has checked is read.
 *
 * @param dist the directory with {@code aot}, {@code native} and {@code lib}
 * @param use whether processes read the caches, or make them when they end
 * @param output where a training run writes; the launcher moves complete results to {@code dist}
 */
public record StartCache(Path dist, Use use, Path output) {
  /** The environment variable in which the launcher names the directory that matches the jars. Empty if there is none. */
  public static final String VARIABLE = "PIKA_VALID_CACHES";
  static final StartCache NONE = new StartCache(Path.of(""), Use.NONE);
  /** In the training cluster, the first node that has the data role only. */
  public static final Member.Node TRAINED_NODE = new Member.Node(ServerlessSetup.STORAGE_NODES + 1);
  public static final Member.Compute TRAINED_COMPUTE = new Member.Compute(1);
  private static final List<Member> WRITERS = List.of(new Member.Manager(), new Member.StorageNode(1),
      TRAINED_NODE, TRAINED_COMPUTE, new Member.Standalone());
  /** By its name RocksDB finds it first, whatever the machine. */
  private static final String ROCKSDB = System.mapLibraryName("rocksdbjni");

  /** What a start does with a cache. */
  public enum Use {
    NONE, READ, MAKE
  }

  StartCache(Path dist, Use use) {
    this(dist, use, dist);
  }

  /** The caches that the launcher has checked. */
  public static StartCache of(Map<String, String> environment) {
    String directory = environment.getOrDefault(VARIABLE, "");
    return directory.isEmpty() ? NONE : new StartCache(Path.of(directory), Use.READ);
  }

  /** For the command line of the JVM. */
  List<String> arguments(Member member) {
    Path cache = output.resolve("aot").resolve(cacheName(member) + ".aot");
    return switch (use) {
      case NONE -> List.of();
      // One of each kind is enough, and two must not write the same file.
      case MAKE -> WRITERS.contains(member) ? List.of("-XX:AOTCacheOutput=" + cache) : List.of();
      case READ -> {
        List<String> arguments = new ArrayList<>();
        if (Files.exists(cache)) {
          arguments.add("-XX:AOTCache=" + cache);
        }
        if (Files.exists(libraries().resolve(ROCKSDB))) {
          arguments.add("-Djava.library.path=" + libraries());
        }
        yield List.copyOf(arguments);
      }
    };
  }

  /**
   * The class path of a process.
   *
   * @param own the program's jar, which names the libraries beside it
   */
  Path jar(Member member, Path own) {
    return use != Use.NONE && Files.exists(joined(member)) ? joined(member) : own;
  }

  /** Before the program runs for its cache, which holds for one class path. */
  void join(Member member, Path own) throws IOException {
    JoinedJar.write(dist.resolve("lib").resolve(own.getFileName()), joined(member));
  }

  private Path joined(Member member) {
    return dist.resolve("aot").resolve(Programs.program(member) + ".jar");
  }

  /** The JVM loads every class of its cache at the start, so roles with many classes of their own have separate caches. */
  private static String cacheName(Member member) {
    return switch (member) {
      case Member.Manager _,Member.Node _,Member.Gateway _ -> Programs.program(member);
      case Member.StorageNode _ -> "pika-storage";
      case Member.Compute _ -> "pika-compute";
      case Member.Standalone _ -> "pika-standalone";
    };
  }

  /** Keeps what a node that runs has unpacked, and will delete when it ends. */
  public void keepLibrary() throws IOException {
    List<Path> unpacked;
    try (Stream<Path> files = Files.list(libraries())) {
      unpacked = files.filter(file -> !file.endsWith(ROCKSDB)).toList();
    }
    for (Path library : unpacked) {
      Files.copy(library, libraries().resolve(ROCKSDB), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** RocksDB unpacks into the directory that is named here; told of its C library, it starts no process to find out. */
  Map<String, String> environment(Member member) {
    return switch (use) {
      case NONE -> Map.of();
      // Two that unpack at once would read what the other one is writing.
      case MAKE ->
        member.equals(TRAINED_NODE) ? Map.of("ROCKSDB_SHAREDLIB_DIR", libraries().toString()) : Map.of();
      case READ -> Files.exists(libraries().resolve(ROCKSDB))
          ? Map.of("ROCKSDB_MUSL_LIBC", "false")
          : Map.of();
    };
  }

  private Path libraries() {
    return output.resolve("native");
  }
}
