package io.pika.core.encryption;

/** A key is wrong, missing, damaged or destroyed. A retry does not help. The message contains no secret. */
public final class KeyException extends Exception {
  public static final String DESTROYED = "its key was destroyed when its tenant was deleted";
  private static final long serialVersionUID = 1L;

  public KeyException(String message) {
    super(message);
  }
}
