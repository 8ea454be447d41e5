package io.pika.node;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the processor serve clients first: threads whose work can wait get a tenth of what the others get, where there is not enough for
 * all. Among them are threads of RocksDB, which has no such option: so all are found by their names, as Linux has them. Elsewhere nothing is done. One thread.
 */
final class BackgroundThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundThreads.class);
  private static final Path THREADS = Path.of("/proc/self/task");
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);
  /**
   * Compactions, copies for other nodes and from them, comparisons. None that does its work under the lock of a slot: while it waited
   * for the processor, for up to a quarter of a second, clients would wait for it. Copies and comparisons still take one for a moment.
   */
  private static final List<String> NAMES = List.of("rocksdb:low", "copy-", "patient-flusher",
      "compare-slots", "early-classes");
  /** Of 19, with which a thread would get next to nothing: writers wait for compactions in the end. There are many of them together. */
  static final int NICENESS = 10;
  /** Clients wait for them. But they are more than there are processors, and hold up the event loop that brings their work and takes what they have read. */
  private static final String READERS = "disk-reader-";
  static final int READERS_NICENESS = 5;
  /** On a shared node they yield to the event loops, which serve the neighbours and never wait for them. */
  private static final List<String> LONG_COMMANDS = List.of("long-command", "script-");
  /** A cluster's processes all compile at once when load arrives, which on a small machine would delay every step of a request. */
  private static final String OPTIMIZING_COMPILER = "C2 Compiler";
  private static final int PRIO_PROCESS = 0;

  private final Set<String> known = new HashSet<>();
  private final Thread thread = Thread.ofPlatform().daemon().name("background-threads").unstarted(this::run);

  private final BooleanSupplier isShared;
  private final BooleanSupplier compilesInBackground;
  private boolean wasShared;

  BackgroundThreads(BooleanSupplier isShared, BooleanSupplier compilesInBackground) {
    this.isShared = isShared;
    this.compilesInBackground = compilesInBackground;
  }

  void start() {
    if (Files.isDirectory(THREADS)) {
      thread.start();
    }
  }

  private void run() {
    try {
      // First: to find a function of the C library takes the start 15 ms.
      Thread.sleep(BETWEEN_LOOKS);
      MethodHandle setPriority = setPriority();
      while (true) {
        lower(setPriority);
        Thread.sleep(BETWEEN_LOOKS);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.info("Cannot lower the priority of background threads: {}", e.toString());
    }
  }

  /** {@code int setpriority(int which, id_t who, int value)}: for Linux a thread is who it is asked for. */
  static MethodHandle setPriority() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow("setpriority"),
        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT,
            ValueLayout.JAVA_INT));
  }

  /** Looks at those that have come since the last time. */
  void lower(MethodHandle setPriority) throws IOException {
    if (!wasShared && isShared.getAsBoolean()) {
      wasShared = true;
      known.clear();
    }
    Set<String> here = new HashSet<>();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      for (Path each : threads) {
        String id = each.getFileName().toString();
        here.add(id);
        int niceness = known.add(id) ? nicenessOf(each) : 0;
        if (niceness > 0) {
          lower(setPriority, Integer.parseInt(id), niceness);
        }
      }
    }
    known.retainAll(here);
  }

  private int nicenessOf(Path thread) {
    try {
      String name = Files.readString(thread.resolve("comm"));
      if (name.startsWith(READERS)
          || (isShared.getAsBoolean() && LONG_COMMANDS.stream().anyMatch(name::startsWith))) {
        return READERS_NICENESS;
      }
      return NAMES.stream().anyMatch(name::startsWith)
          || (name.startsWith(OPTIMIZING_COMPILER) && compilesInBackground.getAsBoolean()) ? NICENESS : 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  private static void lower(MethodHandle setPriority, int thread, int niceness) {
    try {
      // One that has ended meanwhile is refused, and that is all right.
      int _ = (int) setPriority.invokeExact(PRIO_PROCESS, thread, niceness);
    } catch (Throwable e) {
      throw new IllegalStateException("setpriority cannot be called", e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
