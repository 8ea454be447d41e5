package io.pika.node.rehearsal;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;

/** Whether other processes have left room for a rehearsal since the previous call. In a container, only its own processes count. */
public final class IdleCores implements BooleanSupplier {
  /** The workload and the optimizing compiler. */
  private static final double NEEDED_CORES = 1.4;
  /** A machine with fewer cores is idle enough with this part of them. */
  private static final double NEEDED_SHARE = 0.7;

  @Override
  public boolean getAsBoolean() {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    return isEnough(system.getAvailableProcessors(), system.getCpuLoad(), system.getProcessCpuLoad());
  }

  /** Loads are parts of all cores, and negative if the system does not report them. */
  static boolean isEnough(int cores, double totalLoad, double ownLoad) {
    double othersLoad = totalLoad < 0 || ownLoad < 0 ? 0 : totalLoad - ownLoad;
    return cores * (1 - othersLoad) >= Math.min(NEEDED_CORES, cores * NEEDED_SHARE);
  }
}
