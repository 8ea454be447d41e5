package io.pika.node.storage;

import io.pika.node.wal.WalException;
import java.io.UncheckedIOException;

/** A table could not be read or uploaded. The message names the cause and may be shown to clients. */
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

  public static StorageException unavailable(String message) {
    return new StorageException(Kind.UNAVAILABLE, message);
  }

  public static StorageException broken(String message) {
    return new StorageException(Kind.BROKEN, message);
  }

  public static StorageException of(ObjectStoreException failure) {
    String message = String.valueOf(failure.getMessage());
    return failure.kind() == ObjectStoreException.Kind.UNAVAILABLE ? unavailable(message) : broken(message);
  }

  /** Even a trimmed offset is temporary: the previous storage server has published a manifest that the next attempt finds. */
  public static StorageException of(WalException failure) {
    return unavailable(String.valueOf(failure.getMessage()));
  }

  /** Describes whatever a storage server's job threw. */
  public static StorageException from(Throwable failure) {
    if (failure instanceof StorageException known) {
      return known;
    }
    StorageException wrapped = unavailable(failure instanceof UncheckedIOException
        ? "the storage server cannot write a temporary file: " + failure.getMessage()
        : "the storage server failed: " + failure);
    wrapped.initCause(failure);
    return wrapped;
  }

  public Kind kind() {
    return kind;
  }
}
