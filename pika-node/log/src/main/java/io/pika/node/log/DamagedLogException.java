package io.pika.node.log;

import java.nio.file.Path;

/** Records that had been on the disk for sure are unreadable or gone. */
public final class DamagedLogException extends Exception {
  private static final long serialVersionUID = 1L;
  public static final String FLAG = "--accept-log-damage";

  private final transient Path file;
  private final long offset;

  DamagedLogException(Path file, long offset, String what) {
    super("log file " + file + " is damaged at offset " + offset + ": " + what + ". The disk failed or the"
        + " file was modified, and acknowledged writes are lost. Restore the file from a backup, or start"
        + " once with " + FLAG
        + " to keep everything before the damage; the rest is moved to the directory 'damaged' next to it.");
    this.file = file;
    this.offset = offset;
  }

  public Path file() {
    return file;
  }

  /** Bytes from the begin of the file to the first one that cannot be trusted. */
  public long offset() {
    return offset;
  }
}
