package io.pika.cli.local;

import io.pika.core.settings.NodeMemory;
import java.util.ArrayList;
import java.util.List;

/** The JVM options of a node that depend on its roles. docs/internals/slot-store.md gives the reasons. */
final class RoleOptions {
  private static final String SCALING = "CompileThresholdScaling";
  private static final String HUGE_PAGES = "UseTransparentHugePages";
  private static final long LARGE_HEAP_BYTES = 1L << 30;
  /**
   * Half of the optimizing compiler's default thresholds. The commit path runs once per batch, and would otherwise stay unoptimized for
   * minutes. Scaling the first compiler's thresholds too would slow down every start and wake.
   */
  private static final List<String> OPTIMIZE_EARLY = List.of("-XX:Tier4InvocationThreshold=2500",
      "-XX:Tier4MinInvocationThreshold=300", "-XX:Tier4CompileThreshold=7500",
      "-XX:Tier3InvokeNotifyFreqLog=9",
      // The CPU's AES and GHASH instructions are used only once their callers are optimized.
      "-XX:CompileCommand=" + SCALING + ",com.sun.crypto.provider.*::*,0.1");
  /** WAL and storage servers have a flat profile. Deep inlining gains little there, and compiling it occupies a small machine for minutes. */
  private static final List<String> INLINE_LESS = List.of("-XX:MaxInlineLevel=6", "-XX:FreqInlineSize=100",
      "-XX:InlineSmallCode=600");
  private static final int FEW_CORES = 4;
  private static final String ANY_INLINE_LIMIT = "(MaxInlineLevel|FreqInlineSize|InlineSmallCode)";
  private static final String ANY_THRESHOLD = "(" + SCALING + "|Tier[34]\\w+)";
  /** Shortens the start. Code that runs once per command reaches the thresholds quickly anyway. */
  private static final double DATA_SCALING = 4;
  /** The commit path of raft tables. A data node without such tables does not run it. */
  private static final List<String> RAFT_PACKAGES = List.of("org.apache.ratis", "io.pika.node.raft",
      "io.pika.node.wal");
  /** The JVM multiplies a method's factor by the global one. */
  private static final double RAFT_SCALING = 0.25 / DATA_SCALING;

  private RoleOptions() {}

  /**
   * Returns the options to add to a node's command line.
   *
   * @param written the text of the options file; what it sets is left out, and all thresholds if it sets one
   */
  static List<String> of(Member node, NodeMemory memory, int cores, String written) {
    boolean dataOnly = node instanceof Member.Node;
    List<String> options = new ArrayList<>();
    if (!sets(written, ANY_THRESHOLD)) {
      options.addAll(dataOnly ? dataThresholds() : OPTIMIZE_EARLY);
    }
    if (node instanceof Member.StorageNode && cores <= FEW_CORES && !sets(written, ANY_INLINE_LIMIT)) {
      options.addAll(INLINE_LESS);
    }
    boolean wantsHugePages = !dataOnly || memory.heapBytes() >= LARGE_HEAP_BYTES;
    if (wantsHugePages && !sets(written, HUGE_PAGES) && "Linux".equals(System.getProperty("os.name"))) {
      options.add("-XX:+" + HUGE_PAGES);
    }
    return List.copyOf(options);
  }

  private static List<String> dataThresholds() {
    List<String> options = new ArrayList<>(List.of("-XX:" + SCALING + "=" + DATA_SCALING));
    for (String name : RAFT_PACKAGES) {
      options.add("-XX:CompileCommand=" + SCALING + "," + name + ".*::*," + RAFT_SCALING);
    }
    return options;
  }

  private static boolean sets(String written, String option) {
    return written.lines().map(String::strip).anyMatch(line -> line.matches("-XX:[+-]?" + option + "\\b.*"));
  }
}
