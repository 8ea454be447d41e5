package io.pika.node.storage;

/** An object store request failed. The message names the store, the object and the cause. */
public final class ObjectStoreException extends Exception {
  private static final long serialVersionUID = 1L;

  public enum Kind {
    /** No answer, throttling or an I/O error. */
    UNAVAILABLE,
    /** The store works and has no such object. */
    NOT_FOUND,
    /** Wrong bucket, region, credentials or permissions. */
    MISCONFIGURED
  }

  private final Kind kind;

  public ObjectStoreException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public static ObjectStoreException notFound(String location, String key) {
    return new ObjectStoreException(Kind.NOT_FOUND,
        "object " + key + " is missing from object store " + location);
  }

  public static ObjectStoreException failed(Kind kind, String location, String cause, String request) {
    return new ObjectStoreException(kind, "object store " + location
        + (kind == Kind.UNAVAILABLE ? " is unavailable: " : " cannot be used: ") + cause + " (" + request
        + ")");
  }

  public Kind kind() {
    return kind;
  }
}
