package io.pika.manager.rest.http;

import io.javalin.http.HandlerType;
import io.pika.manager.state.access.Role;
import org.jspecify.annotations.Nullable;

/**
 * One row of the API.
 *
 * @param role the least that the caller needs for it; null: anybody may, such as who is about to log in
 */
public record Route(HandlerType method, String path, @Nullable Role role, Handler handler,
    Audience audience) {
  /** Whose tokens and accounts may call a route. */
  public enum Audience {
    OPERATORS, OPERATORS_AND_TENANTS
  }

  Route(HandlerType method, String path, @Nullable Role role, Handler handler) {
    this(method, path, role, handler, Audience.OPERATORS);
  }

  /** Opens the route to tenants. Its handler must confine itself to {@link Caller#tenant}; TenantIsolationTest checks that. */
  public Route forTenants() {
    return new Route(method, path, role, handler, Audience.OPERATORS_AND_TENANTS);
  }

  /** What runs once the token is checked. */
  public interface Handler {
    void handle(Call call) throws InterruptedException;
  }

  /** A POST of somebody who is nobody yet. */
  public static Route open(String path, Handler handler) {
    return new Route(HandlerType.POST, path, null, handler);
  }

  /** The same for a GET. */
  public static Route openGet(String path, Handler handler) {
    return new Route(HandlerType.GET, path, null, handler);
  }

  public static Route get(String path, Role role, Handler handler) {
    return new Route(HandlerType.GET, path, role, handler);
  }

  public static Route post(String path, Role role, Handler handler) {
    return new Route(HandlerType.POST, path, role, handler);
  }

  public static Route put(String path, Role role, Handler handler) {
    return new Route(HandlerType.PUT, path, role, handler);
  }

  public static Route delete(String path, Role role, Handler handler) {
    return new Route(HandlerType.DELETE, path, role, handler);
  }
}
