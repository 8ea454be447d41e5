package io.pika.manager.rest.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.javalin.http.Context;
import io.pika.manager.control.Term;
import io.pika.manager.state.request.Expected;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One request with what the checks before the handler found out about it. */
public final class Call {
  public static final JsonMapper JSON = JsonMapper.builder()
      .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
      .changeDefaultPropertyInclusion(all -> all.withValueInclusion(JsonInclude.Include.NON_NULL))
      .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
      .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY).build();
  private static final int MAX_BODY_BYTES = 64 << 10;
  private static final int MAX_WAIT_SECONDS = 60;

  private final Exchange exchange;
  private final Term term;
  private final Caller caller;

  public Call(Context context, Term term, Caller caller) {
    this(new Exchange.Http(context), term, caller);
  }

  public Call(Exchange exchange, Term term, Caller caller) {
    this.exchange = exchange;
    this.term = term;
    this.caller = caller;
  }

  public Term term() {
    return term;
  }

  public Caller caller() {
    return caller;
  }

  public String path(String name) {
    return exchange.path(name);
  }

  public String header(String name) {
    String value = exchange.header(name);
    return value == null ? "" : value;
  }

  /** A parameter that is not in the list is refused: a misspelt filter would show too much. */
  public void allowQuery(String... names) {
    Set<String> allowed = Set.of(names);
    for (String given : exchange.query().keySet()) {
      if (!allowed.contains(given)) {
        throw ApiError.badRequest("unknown_parameter", "unknown query parameter " + printable(given),
            names.length == 0 ? "this route takes none" : "supported: " + String.join(", ", names));
      }
    }
  }

  @Nullable
  public String query(String name) {
    List<String> values = exchange.query().getOrDefault(name, List.of());
    return values.isEmpty() ? null : values.getFirst();
  }

  public int query(String name, int otherwise, int least, int most) {
    String text = query(name);
    if (text == null) {
      return otherwise;
    }
    try {
      int value = Integer.parseInt(text);
      if (value >= least && value <= most) {
        return value;
      }
    } catch (NumberFormatException noNumber) {
      // refused below with the words for a number out of bounds
    }
    throw ApiError.badRequest("invalid_parameter", name + " must be a number from " + least + " to " + most,
        "");
  }

  public boolean flag(String name) {
    String text = query(name);
    if (text == null || text.equals("false")) {
      return false;
    }
    if (text.equals("true")) {
      return true;
    }
    throw ApiError.badRequest("invalid_parameter", name + " must be true or false", "");
  }

  /** How long the caller wants to wait for a job. */
  public Duration patience() {
    return Duration.ofSeconds(query("wait", 0, 0, MAX_WAIT_SECONDS));
  }

  /** The body, which has to be one JSON object. */
  public JsonFields body() {
    return body(MAX_BODY_BYTES);
  }

  public JsonFields body(int maxBytes) {
    return fields(bytes(maxBytes));
  }

  /** An empty body has no fields. */
  public JsonFields optionalBody() {
    byte[] bytes = bytes(MAX_BODY_BYTES);
    return bytes.length == 0 ? new JsonFields(object()) : fields(bytes);
  }

  private byte[] bytes(int maxBytes) {
    byte[] bytes;
    try (InputStream in = exchange.body()) {
      bytes = in.readNBytes(maxBytes + 1);
    } catch (IOException brokenOff) {
      throw ApiError.badRequest("incomplete_body", "the request body is incomplete", "");
    }
    if (bytes.length > maxBytes) {
      throw new ApiError(413, "body_too_large",
          "the request body is larger than " + maxBytes + " bytes", "");
    }
    return bytes;
  }

  private static JsonFields fields(byte[] bytes) {
    JsonNode json;
    try {
      json = JSON.readTree(bytes);
    } catch (JacksonException broken) {
      String where = broken.getLocation() == null
          ? ""
          : " (line " + broken.getLocation().getLineNr() + ", column " + broken.getLocation().getColumnNr()
              + ")";
      throw ApiError.badRequest("invalid_json", "the request body is not valid JSON" + where, "");
    }
    if (!json.isObject()) {
      throw ApiError.badRequest("invalid_json", "the request body must be a JSON object", "send { ... }");
    }
    return new JsonFields(json);
  }

  /** For a route that takes no body. */
  public void refuseBody() {
    if (bytes(MAX_BODY_BYTES).length > 0) {
      throw ApiError.badRequest("unexpected_body", "this route takes no body", "");
    }
  }

  /** For a route that takes nothing, which some clients say with an empty object. */
  public void refuseFields() {
    byte[] bytes = bytes(MAX_BODY_BYTES);
    if (bytes.length > 0) {
      fields(bytes).end();
    }
  }

  /**
   * The version that the change is meant for: by If-Match, or by If-None-Match: * that there is nothing yet. Without them it is done
   * whatever there is.
   */
  public Expected expected() {
    String match = header("If-Match");
    String noneMatch = header("If-None-Match");
    if (noneMatch.equals("*") && match.isEmpty()) {
      return Expected.version(0);
    }
    if (noneMatch.isEmpty() && match.isEmpty()) {
      return Expected.ANY;
    }
    String version = match.replaceFirst("^W/", "");
    if (!noneMatch.isEmpty() || !version.matches("\"\\d{1,18}\"")) {
      throw ApiError.badRequest("invalid_version", "If-Match must be an ETag from an earlier response",
          "for example If-Match: \"12\", or If-None-Match: * to create a resource");
    }
    return Expected.version(Long.parseLong(version.substring(1, version.length() - 1)));
  }

  /** What {@link #expected} takes. */
  public void answerVersion(long version) {
    exchange.answerHeader("ETag", etag(version));
  }

  /** Things in lists have it as a field. */
  public static String etag(long version) {
    return "\"" + version + "\"";
  }

  public void checkOwnPages() {
    OwnPages.check(exchange.context());
  }

  public void checkOwnPagesUnlessNavigation() {
    OwnPages.checkUnlessNavigation(exchange.context());
  }

  @Nullable
  public String loginSecret() {
    return LoginCookie.read(exchange.context(), term);
  }

  public void rememberLogin(String secret) {
    LoginCookie.write(exchange.context(), term, secret);
  }

  /** Ties a single sign-on to this browser. Null removes the secret. */
  public void rememberSignOn(@Nullable String secret) {
    LoginCookie.writeSignOn(exchange.context(), term, secret);
  }

  public @Nullable String signOnSecret() {
    return LoginCookie.readSignOn(exchange.context(), term);
  }

  public void redirect(String location) {
    exchange.context().status(303).header("Location", location).header("Cache-Control", "no-store");
  }

  public void forgetLogin() {
    LoginCookie.remove(exchange.context(), term);
  }

  /** The body is JSON, or records that may be in lists and maps. */
  public void answer(int status, Object body) {
    exchange.answer(status, body instanceof JsonNode json ? json : tree(body));
  }

  public static ObjectNode tree(Object body) {
    return JSON.valueToTree(body);
  }

  /** For a body that is too large to build in memory. No error can be answered afterwards. */
  public Writer answerText(String contentType) {
    return new BufferedWriter(new OutputStreamWriter(answerStream(contentType), StandardCharsets.UTF_8));
  }

  /** The same for bytes. */
  public OutputStream answerStream(String contentType) {
    return exchange.context().status(200).contentType(contentType).header("Cache-Control", "no-store")
        .outputStream();
  }

  /** Answers with server-sent events, which are written until the handler returns. */
  public OutputStream events() throws IOException {
    Context context = exchange.context();
    context.disableCompression();
    HttpServletResponse response = context.res();
    response.setStatus(200);
    response.setContentType("text/event-stream");
    response.setCharacterEncoding("UTF-8");
    response.setHeader("Cache-Control", "no-store");
    response.setHeader("X-Accel-Buffering", "no"); // or nginx would collect them
    response.flushBuffer();
    return response.getOutputStream();
  }

  public void answerHeader(String name, String value) {
    exchange.answerHeader(name, value);
  }

  public static void write(Context context, int status, JsonNode body) {
    context.status(status).contentType("application/json").header("Cache-Control", "no-store")
        .result(JSON.writeValueAsBytes(body));
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** What a caller sent, cut and without control characters, to be shown back to them. */
  public static String printable(String text) {
    String cut = text.length() > 80 ? text.substring(0, 80) + "..." : text;
    return cut.replaceAll("\\p{C}", "?");
  }
}
