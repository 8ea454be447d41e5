package io.pika.tests.serverless;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.tests.bench.server.ProcessFigures;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Samples the resident memory and the directory size of every node, and keeps the highest values. */
final class ResourcePeaks implements AutoCloseable {
  private final Map<String, Long> memoryMb = new ConcurrentHashMap<>();
  private final Map<String, Long> diskMb = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> sampling;

  ResourcePeaks(TestCluster cluster) {
    sampling = timer.scheduleWithFixedDelay(() -> cluster.nodes().forEach(this::sample), 0, 1000,
        TimeUnit.MILLISECONDS);
  }

  long memoryMb(Member node) {
    return peak(memoryMb, node);
  }

  long diskMb(Member node) {
    return peak(diskMb, node);
  }

  private long peak(Map<String, Long> peaks, Member node) {
    if (sampling.isDone()) {
      throw new IllegalStateException("sampling has failed", sampling.exceptionNow());
    }
    return Objects.requireNonNull(peaks.get(node.name()), node.name());
  }

  private void sample(Member node) {
    try {
      long pid = node.process().pid();
      memoryMb.merge(node.name(), ProcessFigures.of(List.of(pid)).rssBytes() >> 20, Math::max);
      // A pass can see both an evicted file and its replacement. What two passes have in common existed at one instant.
      Map<Object, Long> first = fileSizes(node, pid);
      long bytes = fileSizes(node, pid).entrySet().stream()
          .mapToLong(file -> Math.min(file.getValue(), first.getOrDefault(file.getKey(), 0L))).sum();
      diskMb.merge(node.name(), bytes >> 20, Math::max);
    } catch (IOException | IllegalStateException gone) {
      // The process or a file went away during this sample.
    }
  }

  private static Map<Object, Long> fileSizes(Member node, long pid) throws IOException {
    Map<Object, Long> sizes = new HashMap<>();
    addFiles(node.dir().toFile(), sizes);
    // Temporary files are unlinked, and then kept open or mapped.
    addMappings(pid, node.dir(), sizes);
    for (File descriptor : children(new File("/proc/" + pid + "/fd"))) {
      if (Files.readSymbolicLink(descriptor.toPath()).startsWith(node.dir())) {
        addFiles(descriptor, sizes);
      }
    }
    return sizes;
  }

  private static void addMappings(long pid, Path directory, Map<Object, Long> sizes) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/maps"))) {
      if (line.contains(directory + "/") && line.endsWith("(deleted)")) {
        String[] range = line.split("[- ]", 3);
        sizes.put(line, Long.parseUnsignedLong(range[1], 16) - Long.parseUnsignedLong(range[0], 16));
      }
    }
  }

  /** By inode, so that hard links count once. */
  private static void addFiles(File file, Map<Object, Long> sizes) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
      if (attributes.isDirectory()) {
        children(file).forEach(child -> addFiles(child, sizes));
      } else {
        sizes.put(attributes.fileKey(), attributes.size());
      }
    } catch (IOException deleted) {
      // It takes no space any more.
    }
  }

  private static List<File> children(File directory) {
    return List.of(Objects.requireNonNullElse(directory.listFiles(), new File[0]));
  }

  @Override
  public String toString() {
    return "peak memory in MB " + new TreeMap<>(memoryMb) + ", peak disk in MB " + new TreeMap<>(diskMb);
  }

  @Override
  public void close() {
    timer.close();
  }
}
