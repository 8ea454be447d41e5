package io.pika.core.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Identifies a file system among those of all machines, until the machine restarts. */
public final class DiskId {
  /** Random, and the same in all containers of one Linux machine. */
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  private DiskId() {}

  /** 0 if it is unknown, as it is on other systems than Linux. */
  public static long of(Path directory) {
    try {
      return UUID.fromString(Files.readString(BOOT_ID).strip()).getLeastSignificantBits()
          ^ (long) Files.getAttribute(directory, "unix:dev");
    } catch (IOException | IllegalArgumentException | UnsupportedOperationException unknown) {
      return 0;
    }
  }
}
