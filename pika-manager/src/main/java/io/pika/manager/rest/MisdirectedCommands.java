package io.pika.manager.rest;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.view.Endpoint;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers a client of the gateways' HTTP API that was given the console's URL. Such clients show only the field {@code error}. */
final class MisdirectedCommands {
  private MisdirectedCommands() {}

  /** For a request without a route. A proxy may add a bearer token of its own to the console's pages. */
  static boolean matches(Context context) {
    String credentials = Objects.requireNonNullElse(context.header("Authorization"), "");
    return !context.path().startsWith("/api/") && credentials
        .startsWith(context.method().equals(HandlerType.POST) ? "Bearer " : "Bearer pikat_");
  }

  /** The caller is not authenticated, so it learns the port but no host name. */
  static void answer(Context context, @Nullable Term term) {
    String message = "this is the port of the console and the REST API; Redis commands go to the HTTP API"
        + Optional.ofNullable(term).flatMap(Endpoint::of).map(Endpoint::announced)
            .filter(gateway -> gateway.getHttpPort() != 0 && gateway.getHttpUrl().isEmpty())
            .map(gateway -> ", on port " + gateway.getHttpPort()).orElse("");
    String hint = "pika connection-string TABLE --http prints its URL";
    Call.write(context, 404, Call.object().put("code", "not_found").put("message", message).put("hint", hint)
        .put("error", "ERR " + message + "; " + hint));
  }
}
