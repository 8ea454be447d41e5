package io.pika.node.wal.server;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the system calls that hold up a member's state machine or its elections: those of Ratis's own threads, and of the threads whose
 * locks they wait for. None of these uses the network, so the call is on a file. CPU time tells a long computation from a blocked call.
 */
final class BlockedThreads {
  private static final int MAX_LOCK_CHAIN = 8;

  private BlockedThreads() {}

  /** The CPU time in nanoseconds of each thread that is in such a call now. */
  static List<Long> cpuTimes(ThreadGroup member) {
    Thread[] threads = new Thread[member.activeCount() + 1];
    return Arrays.stream(threads, 0, member.enumerate(threads))
        .filter(thread -> thread.getState() != Thread.State.TIMED_WAITING
            && isWatched(thread.getName()))
        .map(BlockedThreads::cpuTimeOfCaller).filter(Objects::nonNull).toList();
  }

  /** Runs for each thread four times a second, where a regular expression is a visible part of an idle server's CPU time. */
  private static boolean isWatched(String name) {
    return name.endsWith("-StateMachineUpdater") || name.endsWith("-FollowerState")
        || name.endsWith("-LeaderStateImpl") || name.contains("-LeaderElection");
  }

  private static @Nullable Long cpuTimeOfCaller(Thread thread) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    ThreadInfo info = threads.getThreadInfo(thread.threadId());
    for (int i = 0; i < MAX_LOCK_CHAIN && info != null && info.getLockOwnerId() > 0; i++) {
      info = threads.getThreadInfo(info.getLockOwnerId());
    }
    long nanos = info != null && info.isInNative() ? threads.getThreadCpuTime(info.getThreadId()) : -1;
    return nanos < 0 ? null : nanos;
  }
}
