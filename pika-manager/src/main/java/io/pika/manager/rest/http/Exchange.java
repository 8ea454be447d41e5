package io.pika.manager.rest.http;

import io.javalin.http.Context;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** How a request reaches its handler and the answer returns: over HTTP, or through {@code InProcessApi}. */
public interface Exchange {
  String path(String name);

  @Nullable
  String header(String name);

  Map<String, List<String>> query();

  InputStream body();

  void answer(int status, JsonNode body);

  void answerHeader(String name, String value);

  /** For cookies, downloads and event streams, which exist only over HTTP. */
  Context context();

  /** A request from the network. */
  record Http(Context context) implements Exchange {
    @Override
    public String path(String name) {
      return context.pathParam(name);
    }

    @Override
    public @Nullable String header(String name) {
      return context.header(name);
    }

    @Override
    public Map<String, List<String>> query() {
      return context.queryParamMap();
    }

    @Override
    public InputStream body() {
      return context.bodyInputStream();
    }

    @Override
    public void answer(int status, JsonNode body) {
      Call.write(context, status, body);
    }

    @Override
    public void answerHeader(String name, String value) {
      context.header(name, value);
    }
  }
}
