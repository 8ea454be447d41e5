package io.pika.core.grpc;

import io.grpc.Status;

/** How {@code pika meta restore} answers in place of the manager. A node then offers its topology, and otherwise works as without a manager. */
public final class RestoreSignal {
  private static final String TEXT = "the metadata is being restored";
  public static final Status STATUS = Status.ABORTED.withDescription(TEXT);

  private RestoreSignal() {}

  public static boolean matches(Status status) {
    return status.getCode() == STATUS.getCode() && TEXT.equals(status.getDescription());
  }
}
