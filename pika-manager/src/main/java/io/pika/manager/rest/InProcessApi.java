package io.pika.manager.rest;

import io.javalin.http.Context;
import io.pika.core.model.Tenant;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.http.Exchange;
import io.pika.manager.rest.http.Route;
import io.pika.manager.state.access.Role;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Calls REST routes from inside the manager with the admin role, so that such changes are validated and audited like any other. Blocks. */
public final class InProcessApi {
  private final List<Route> routes;
  private final Term term;
  private final Caller caller;

  /** An error response, with its stable code. */
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String code;

    public Refused(int status, String code, String message) {
      super(message, null, false, false);
      this.status = status;
      this.code = code;
    }

    public int status() {
      return status;
    }

    public String code() {
      return code;
    }
  }

  /** The audit log attributes the changes to {@code author}. */
  public InProcessApi(RestServer server, Term term, String author) {
    this.routes = server.routes();
    this.term = term;
    this.caller = new Caller(author, Role.ADMIN, 0, null, "", Tenant.DEFAULT_ID);
  }

  /**
   * Returns the response body. A job that the call starts may still be running.
   *
   * @param route the method and the pattern below /api/v1, such as {@code PUT /tables/{table}/limits}
   * @param subject the value of the pattern's parameter
   */
  public JsonNode call(String route, String subject, @Nullable JsonNode body)
      throws Refused, InterruptedException {
    String wanted = route.replace(" ", " /api/v1");
    Route found = routes.stream().filter(each -> wanted.equals(each.method() + " " + each.path())).findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no route " + route));
    var exchange = new Local(subject, body == null ? new byte[0] : Call.JSON.writeValueAsBytes(body));
    try {
      found.handler().handle(new Call(exchange, term, caller));
    } catch (ApiError error) {
      throw new Refused(error.status(), error.code(),
          error.getMessage() + (error.hint().isEmpty() ? "" : "; " + error.hint()));
    }
    return exchange.response;
  }

  private static final class Local implements Exchange {
    private final String subject;
    private final byte[] request;
    private JsonNode response = Call.object();

    Local(String subject, byte[] request) {
      this.subject = subject;
      this.request = request;
    }

    @Override
    public String path(String name) {
      return subject;
    }

    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public Map<String, List<String>> query() {
      return Map.of();
    }

    @Override
    public InputStream body() {
      return new ByteArrayInputStream(request);
    }

    @Override
    public void answer(int status, JsonNode body) {
      response = body;
    }

    @Override
    public void answerHeader(String name, String value) {
      // The body repeats the ETag and the job id.
    }

    @Override
    public Context context() {
      throw new IllegalStateException("this route needs HTTP");
    }
  }
}
