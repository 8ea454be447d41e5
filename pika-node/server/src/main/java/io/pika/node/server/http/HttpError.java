package io.pika.node.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;

/** A refused request. The client gets the message, so it must not quote a token. */
final class HttpError extends Exception {
  private static final long serialVersionUID = 1;

  private final int status;

  HttpError(HttpResponseStatus status, String message) {
    super(message, null, false, false);
    this.status = status.code();
  }

  static HttpError badRequest(String message) {
    return new HttpError(HttpResponseStatus.BAD_REQUEST, "ERR " + message);
  }

  Response response() {
    return Response.error(HttpResponseStatus.valueOf(status), String.valueOf(getMessage()));
  }
}
