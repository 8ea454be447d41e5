package io.pika.manager.metadata.export;

/** Something stands against it; the message says what, and what to do. Nothing was changed, unless it says so. */
public final class TransferRefused extends Exception {
  private static final long serialVersionUID = 1L;

  public TransferRefused(String message) {
    super(message);
  }
}
