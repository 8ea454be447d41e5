package io.pika.node.log;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** The log could not take or give something; the message is for the operator. */
public final class LogException extends Exception {
  private static final long serialVersionUID = 1L;

  /** What it means for the node. */
  public enum Kind {
    /** This append was taken back; the next one may succeed, for example when there is space again. */
    RETRY,
    /** A sync failed: what is on the disk is unknown, every later write is refused until the process starts anew. */
    BROKEN,
    CLOSED,
    /** Written by a newer version, or by another store. */
    FOREIGN
  }

  private final Kind kind;

  public LogException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public LogException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  static LogException failedWrite(IOException cause) {
    return new LogException(Kind.RETRY, reason(cause), cause);
  }

  static LogException failedSync(IOException cause) {
    return new LogException(Kind.BROKEN, "the log could not be synced to disk (" + reason(cause)
        + "); it refuses writes until this node is restarted", cause);
  }

  /** Without the file's name, which a client must not see. */
  private static String reason(IOException cause) {
    String words = cause instanceof FileSystemException system ? system.getReason() : cause.getMessage();
    return words == null ? cause.getClass().getSimpleName() : words;
  }
}
