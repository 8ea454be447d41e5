package io.pika.node.compute.capacity;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The CPU nanoseconds that the Java threads of this process have used. Unlike the process's own figure it leaves out the JIT compiler, which
 * would make every new node look overloaded, and the garbage collector. Not thread-safe.
 */
public final class ThreadCpu implements LongSupplier {
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private Map<Long, Long> nanosByThread = Map.of();
  private long totalNanos;

  @Override
  public long getAsLong() {
    long[] ids = threads.getAllThreadIds();
    long[] nanos = threads.getThreadCpuTime(ids);
    Map<Long, Long> current = HashMap.newHashMap(ids.length);
    for (int i = 0; i < ids.length; i++) {
      // A thread that has just ended reports -1.
      totalNanos += Math.max(0, nanos[i] - nanosByThread.getOrDefault(ids[i], 0L));
      current.put(ids[i], nanos[i]);
    }
    nanosByThread = current;
    return totalNanos;
  }
}
