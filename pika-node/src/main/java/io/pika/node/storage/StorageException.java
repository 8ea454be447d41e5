package io.pika.node.storage;

/** A table could not be loaded. The message names the cause and may be shown to clients. */
public final class StorageException extends Exception {
  private static final long serialVersionUID = 1L;

  public enum Kind {
    /** The storage server, the WAL or the object store does not answer. */
    UNAVAILABLE,
    /** Needs an operator: a wrong bucket or credentials, or a missing or damaged object. */
    BROKEN
  }

  private final Kind kind;

  public StorageException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
