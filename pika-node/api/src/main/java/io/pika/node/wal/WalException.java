package io.pika.node.wal;

/** A WAL call failed. The message names the cause and may be shown to clients. */
public final class WalException extends Exception {
  private static final long serialVersionUID = 1L;

  public enum Kind {
    /** No quorum answered before the deadline. The call may or may not have taken effect, and can be repeated. */
    UNAVAILABLE,
    /** Another writer has the slots, or this one released them, or the table was dropped. */
    FENCED,
    /** The records do not continue the slot's log. */
    OUT_OF_ORDER,
    /** The requested offset has been trimmed. */
    TRIMMED
  }

  private final Kind kind;

  public WalException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
