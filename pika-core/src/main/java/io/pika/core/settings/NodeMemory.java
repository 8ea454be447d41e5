package io.pika.core.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the memory of a node's process is shared out. The operator gives one number, the setting {@code memory}; the heap, what
 * Netty may take outside of it and what is kept of the data must fit into it, beside the JVM itself. Launcher, doctor and node
 * reckon with the same shares: the launcher gives the JVM its limits, the node takes for data what they leave.
 *
 * @param budgetBytes of the whole process, as the operating system counts it
 * @param heapBytes most that the heap may take, -Xmx
 * @param directBytes most that clients' requests and replies may take outside of it, -XX:MaxDirectMemorySize
 */
public record NodeMemory(long budgetBytes, long heapBytes, long directBytes) {
  private static final long MIB = 1L << 20;

  /**
   * The JVM's code, classes, threads and collector, the native libraries, and what allocators do not give back.
   */
  public static final long JVM_BYTES = 160 * MIB;
  public static final long LEAST_DATA_BYTES = 16 * MIB;

  public static final String HEAP_OPTION = "-Xmx";
  public static final String DIRECT_OPTION = "-XX:MaxDirectMemorySize=";

  /**
   * Else the C library gives each thread that allocates an arena of its own, and none of them back: a tenth of a node. And once a large piece has been
   * freed, it takes such pieces from its arenas too, where they leave holes: 120 MB with values of 8 MB. The size is its default, which stays when it is named.
   */
  public static final Map<String, String> THRIFTY_MALLOC = Map.of("MALLOC_ARENA_MAX", "2",
      "MALLOC_MMAP_THRESHOLD_", "131072");

  public static final Setting<Long> SETTING = Setting.bytes("memory", "1536mb",
      "Memory budget of the whole process, at most the machine's memory. After 160 MB for the JVM, the launcher gives"
          + " half to the heap (up to 4 GB) and a quarter to network buffers (up to 2 GB). The store gets the rest and"
          + " borrows most of what those two leave unused.")
      .between("288mb", "1024gb");

  /** Of the heap's share and of the requests', this part is theirs alone. */
  private static final int NEVER_LENT = 4;
  private static final int KEPT_FREE = 8;
  private static final long LEAST_HEAP_BYTES = 64 * MIB;
  private static final long MOST_HEAP_BYTES = 4096 * MIB;
  private static final long LEAST_DIRECT_BYTES = 32 * MIB;
  private static final long MOST_DIRECT_BYTES = 2048 * MIB;
  /** A smaller node has no room for the up to 30 MB more that they take. */
  private static final long LEAST_FOR_HUGE_PAGES = 1024 * MIB;

  /** The limits that a JVM should have for this budget, in whole MB. */
  public static NodeMemory planned(long budgetBytes) {
    long quarter = (budgetBytes - JVM_BYTES) / 4 / MIB * MIB;
    return new NodeMemory(budgetBytes, Math.clamp(2 * quarter, LEAST_HEAP_BYTES, MOST_HEAP_BYTES),
        Math.clamp(quarter, LEAST_DIRECT_BYTES, MOST_DIRECT_BYTES));
  }

  /** What is left for data outside of the heap; may be negative. */
  public long dataBytes() {
    return budgetBytes - heapBytes - directBytes - JVM_BYTES;
  }

  /** The most that data may have of the other shares. */
  public long lentBytes() {
    return spareBytes(0, 0);
  }

  /**
   * What data may have of the other shares now. An eighth of each stays free, for what comes before that is called back.
   *
   * @param heapTaken from the system, in use or not
   * @param directTaken by requests and replies
   */
  public long spareBytes(long heapTaken, long directTaken) {
    return spare(heapBytes, heapTaken) + spare(directBytes, directTaken);
  }

  private static long spare(long share, long taken) {
    return Math.clamp(share - share / KEPT_FREE - taken, 0, share - share / NEVER_LENT);
  }

  /** Arguments of a JVM that has these limits. */
  public List<String> jvmArguments() {
    return List.of(HEAP_OPTION + heapBytes / MIB + "m", DIRECT_OPTION + directBytes / MIB + "m");
  }

  /** Variables for the C library, which reads them when the process begins. See docs/internals/slot-store.md. */
  public Map<String, String> environment() {
    Map<String, String> variables = new HashMap<>(THRIFTY_MALLOC);
    if (budgetBytes >= LEAST_FOR_HUGE_PAGES) {
      variables.put("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864");
    }
    return variables;
  }

  /**
   * Why a node must not start so, with what to do; null: it may.
   *
   * @param machineBytes what the machine, or the process's control group, has
   */
  public @Nullable String refusal(long machineBytes) {
    if (budgetBytes > machineBytes) {
      return "memory is " + text(budgetBytes) + ", but this machine has only " + text(machineBytes)
          + ": lower the memory setting";
    }
    if (dataBytes() >= LEAST_DATA_BYTES) {
      return null;
    }
    String parts = "memory is " + text(budgetBytes) + ", of which the heap takes up to " + text(heapBytes)
        + ", network buffers " + text(directBytes) + " and the JVM itself " + text(JVM_BYTES)
        + ": that leaves " + (dataBytes() < 0 ? "nothing" : text(dataBytes()))
        + " for data, which needs at least " + text(LEAST_DATA_BYTES) + "; ";
    NodeMemory planned = planned(budgetBytes);
    return parts + (planned.dataBytes() >= LEAST_DATA_BYTES
        ? "raise the memory setting, or start the JVM with " + String.join(" ", planned.jvmArguments())
        : "raise the memory setting");
  }

  private static String text(long bytes) {
    return bytes / MIB + " MB";
  }
}
