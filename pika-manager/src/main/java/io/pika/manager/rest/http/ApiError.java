package io.pika.manager.rest.http;

import io.pika.manager.state.request.Refusal;

/** A request that is answered with an error: an HTTP status and {@code {"code", "message", "hint"}}. */
public final class ApiError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;
  private final String hint;

  /** @param hint what to do; empty when the message says it */
  public ApiError(int status, String code, String message, String hint) {
    super(message, null, false, false);
    this.status = status;
    this.code = code;
    this.hint = hint;
  }

  public static ApiError badRequest(String code, String message, String hint) {
    return new ApiError(400, code, message, hint);
  }

  public static ApiError operatorsOnly() {
    return new ApiError(403, "forbidden", "only the cluster's operators may do this",
        "this token or account belongs to a tenant");
  }

  public static ApiError of(Refusal refusal) {
    int status = switch (refusal.kind()) {
      case INVALID -> 400;
      case NOT_FOUND -> 404;
      case CONFLICT -> 409;
      case OUTDATED -> 412;
      case UNAVAILABLE -> 503;
    };
    return new ApiError(status, refusal.code(), refusal.message(), refusal.hint());
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public String hint() {
    return hint;
  }
}
