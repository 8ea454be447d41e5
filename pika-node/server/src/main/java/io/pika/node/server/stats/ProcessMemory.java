package io.pika.node.server.stats;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.util.internal.PlatformDependent;
import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.Settings;
import io.pika.node.settings.NodeSettings;
import io.pika.node.store.MemoryLoan;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** What this process has of memory, and may have of it and of files. Any thread. */
public final class ProcessMemory implements MemoryLoan.Lender {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String LEAST_FREE = "MinHeapFreeRatio";
  private static final String MOST_FREE = "MaxHeapFreeRatio";
  /** Per cent of a heap that has shrunk. With less, what lives in it would be at the mark where G1 looks for garbage. */
  private static final String FREE_AFTER_SHRINKING = "55";

  /** The budget that was set, and the limits that the JVM runs with. */
  public static NodeMemory shares(Settings settings) {
    return new NodeMemory(settings.get(NodeSettings.MEMORY), Runtime.getRuntime().maxMemory(),
        PlatformDependent.maxDirectMemory());
  }

  /** Of the machine, or of the control group that the process is in. */
  public static long machineBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  /** That the process may have open at once, sockets among them. */
  public static long mostOpenFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** As the kernel counts it; 0: this system does not tell. */
  public static long residentBytes() {
    try {
      for (String line : Files.readAllLines(STATUS)) {
        if (line.startsWith("VmRSS:")) {
          return Long.parseLong(line.replaceAll("\\D", "")) << 10;
        }
      }
    } catch (IOException untold) {
      return 0;
    }
    return 0;
  }

  @Override
  public long directBytes() {
    return PlatformDependent.usedDirectMemory();
  }

  @Override
  public long heapBytes() {
    return Runtime.getRuntime().totalMemory();
  }

  @Override
  public long rssBytes() {
    return residentBytes();
  }

  @Override
  public void trimNativeHeap() {
    NativeHeap.trim();
  }

  /** G1 gives memory back only when it has marked all that lives, and then by these ratios. It does so beside the clients: see etc/jvm. */
  @Override
  public void shrinkHeap() {
    HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    String least = jvm.getVMOption(LEAST_FREE).getValue();
    String most = jvm.getVMOption(MOST_FREE).getValue();
    // In this order: the least is never more than the most.
    jvm.setVMOption(LEAST_FREE, "0");
    try {
      jvm.setVMOption(MOST_FREE, FREE_AFTER_SHRINKING);
      System.gc();
    } finally {
      jvm.setVMOption(MOST_FREE, most);
      jvm.setVMOption(LEAST_FREE, least);
    }
  }
}
