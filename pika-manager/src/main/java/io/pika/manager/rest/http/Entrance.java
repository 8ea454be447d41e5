package io.pika.manager.rest.http;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.pika.core.net.AllowedHosts;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/**
 * How callers reach the server, and who they are to it.
 *
 * @param port 0: any free one
 * @param tls null: plain HTTP
 */
public record Entrance(String host, int port, @Nullable SSLContext tls, Way way, AllowedHosts hosts) {
  private static final String ADDRESS = "caller-address";
  private static final String SECURE = "caller-came-by-tls";
  private static final Pattern IP = Pattern.compile("[0-9a-fA-F.:]{2,45}");
  private static final int IDLE_TIMEOUT_MS = 75_000;

  public Entrance(String host, int port, @Nullable SSLContext tls, Way way) {
    this(host, port, tls, way, AllowedHosts.ANY);
  }

  /** Whether something is in between. */
  public enum Way {
    DIRECT,
    /** A proxy that nobody gets around, and that says whom a request is from. */
    PROXY
  }

  public void configure(JavalinConfig config) {
    config.jetty.host = host;
    config.jetty.port = port;
    config.jetty.modifyHttpConfiguration(http -> {
      http.setSendServerVersion(false);
      http.setIdleTimeout(IDLE_TIMEOUT_MS);
    });
    if (tls != null) {
      config.jetty.addConnector((server, http) -> connector(server, http, tls));
    }
    config.routes.before(this::note);
  }

  private Connector connector(Server server, HttpConfiguration http, SSLContext context) {
    SslContextFactory.Server ssl = new SslContextFactory.Server();
    ssl.setSslContext(context);
    ssl.setIncludeProtocols("TLSv1.3", "TLSv1.2");
    HttpConfiguration secure = new HttpConfiguration(http);
    SecureRequestCustomizer customizer = new SecureRequestCustomizer();
    customizer.setSniHostCheck(false); // people come by addresses and by names that only their network knows
    secure.addCustomizer(customizer);
    ServerConnector connector = new ServerConnector(server, new SslConnectionFactory(ssl, "http/1.1"),
        new HttpConnectionFactory(secure));
    connector.setHost(host);
    connector.setPort(port);
    connector.setIdleTimeout(IDLE_TIMEOUT_MS);
    return connector;
  }

  private void note(Context context) {
    String address = context.ip();
    boolean secure = context.req().isSecure();
    if (way == Way.PROXY) {
      String forwarded = context.header("X-Forwarded-For");
      String last = forwarded == null ? "" : forwarded.substring(forwarded.lastIndexOf(',') + 1).strip();
      address = IP.matcher(last).matches() ? last : address; // what is before the last one, the caller may have made up
      secure |= "https".equals(context.header("X-Forwarded-Proto"));
    }
    context.attribute(ADDRESS, address);
    context.attribute(SECURE, secure);
    String refusal = hosts.refusal(context.header("Host"), context.header("Origin"));
    if (refusal != null) {
      throw new ApiError(403, "host_not_allowed", refusal, "add the name to that setting if it is yours");
    }
  }

  public static String address(Context context) {
    String address = context.attribute(ADDRESS);
    return address == null ? context.ip() : address;
  }

  public static boolean isSecure(Context context) {
    return Boolean.TRUE.equals(context.attribute(SECURE));
  }
}
