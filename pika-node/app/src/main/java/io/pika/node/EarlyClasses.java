package io.pika.node;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;
import io.pika.core.bytes.Bytes;
import io.pika.node.compute.ComputeNode;
import io.pika.node.engine.Engine;
import io.pika.node.fairness.FairQueue;
import io.pika.node.log.NodeLog;
import io.pika.node.lua.LuaError;
import io.pika.node.replica.Replication;
import io.pika.node.server.NodeServer;
import io.pika.node.server.stats.ProcessMemory;
import io.pika.node.store.Store;
import io.pika.node.store.rocksdb.RocksLibrary;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.routing.Router;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.JarURLConnection;
import java.net.URL;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the classes that a start could do without, behind it. Otherwise a thread that answers clients loads each when it is needed first, and
 * all its clients wait for the disk: 600 ms were seen beside a program that writes much.
 */
final class EarlyClasses {
  /** One of each module that serves clients. It stands for the classes in its jar that share its first three package names. */
  private static final List<Class<?>> SAMPLES = List.of(NodeMain.class, NodeServer.class, Engine.class,
      Store.class, NodeLog.class, LuaError.class, FairQueue.class, Replication.class, ComputeNode.class,
      Router.class, Bytes.class, ByteBuf.class, ReferenceCounted.class);
  /** These run on no client thread, and would pull Ratis and the AWS SDK into every node. */
  private static final List<String> SKIPPED = List.of("io/pika/node/wal/", "io/pika/node/storage/",
      "io/pika/node/objectstore/");
  private static final int PART_NAMES = 3;
  private static final String SUFFIX = ".class";

  private EarlyClasses() {}

  /**
   * Has another core make ready what the start needs later, before logging is set up: so nothing that logs. BigDecimal, which Jackson uses, computes
   * powers of five for 20 ms.
   */
  static void initialize() {
    Thread.ofPlatform().daemon().name("first-classes").start(() -> {
      var _ = BigDecimal.ONE;
      var _ = new SecureRandom();
      var _ = ProcessMemory.machineBytes();
      var _ = SubCommand.values();
    });
  }

  /** The same for what may have to be unpacked, which --help does without. */
  static void loadLibrary() {
    Thread.ofPlatform().daemon().name("rocksdb-library").start(() -> {
      var _ = RocksLibrary.trouble();
    });
  }

  /** A thread that is not waited for. */
  static void load() {
    Thread.ofPlatform().daemon().name("early-classes").start(() -> {
      // In an installation, the modules are joined into one jar.
      Set<String> seen = new HashSet<>();
      int loaded = SAMPLES.stream().filter(sample -> seen.add(jarOf(sample) + partOf(sample)))
          .mapToInt(EarlyClasses::loadAllBeside).sum();
      log().debug("{} classes are loaded", loaded);
    });
  }

  private static String partOf(Class<?> sample) {
    return String.join("/", Arrays.copyOf(sample.getName().split("\\.", -1), PART_NAMES)) + "/";
  }

  private static String jarOf(Class<?> sample) {
    return String.valueOf(sample.getResource(sample.getSimpleName() + SUFFIX)).split("!/", -1)[0];
  }

  /** Returns how many its part has. Its jar may have others too. */
  static int loadAllBeside(Class<?> sample) {
    String part = partOf(sample);
    int loaded = 0;
    try {
      // Not its code source: that of a class from a start cache is where the cache was made, or none.
      URL file = sample.getResource(sample.getSimpleName() + SUFFIX);
      if (file == null || !(file.openConnection() instanceof JarURLConnection jar)) {
        return 0;
      }
      jar.setUseCaches(false);
      try (JarFile entries = jar.getJarFile()) {
        for (String name : entries.stream().map(entry -> entry.getName())
            .filter(each -> each.startsWith(part) && each.endsWith(SUFFIX))
            .filter(each -> SKIPPED.stream().noneMatch(each::startsWith)).toList()) {
          if (isLoaded(name.substring(0, name.length() - SUFFIX.length()).replace('/', '.'), sample)) {
            loaded++;
          }
        }
      }
    } catch (IOException | SecurityException e) {
      log().info("Cannot preload classes, so they are loaded on demand: {}", e.toString());
    }
    return loaded;
  }

  /** Not a constant: to set up logging is among what goes on meanwhile. */
  private static Logger log() {
    return LoggerFactory.getLogger(EarlyClasses.class);
  }

  private static boolean isLoaded(String name, Class<?> sample) {
    try {
      Class.forName(name, false, sample.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError isForAnOptionalLibrary) {
      return false;
    }
  }
}
