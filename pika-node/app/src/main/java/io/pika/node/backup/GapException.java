package io.pika.node.backup;

/** The node log does not continue an archive, so the table needs a new image. */
final class GapException extends Exception {
  private static final long serialVersionUID = 1L;

  GapException(String message) {
    super(message);
  }
}
