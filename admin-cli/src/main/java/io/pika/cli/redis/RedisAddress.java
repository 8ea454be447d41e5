package io.pika.cli.redis;

import io.pika.core.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Where a server is and who logs in there.
 *
 * @param user null: the password is the default user's
 * @param database a number, or a table's name; null: the one that a connection begins on
 * @param trust the certificates to trust with TLS; null: those of the JDK
 */
public record RedisAddress(String host, int port, boolean tls, @Nullable String user,
    @Nullable String password, @Nullable String database, @Nullable SSLContext trust) {
  private static final int DEFAULT_PORT = 6379;
  private static final int MAX_PORT = 65535;
  private static final Pattern DATABASE_PARAMETER = Pattern.compile("(?:^|&)(?:db|database)=([^&]+)");

  public RedisAddress(String host, int port, boolean tls, @Nullable String user, @Nullable String password,
      @Nullable String database) {
    this(host, port, tls, user, password, database, null);
  }

  /** {@code redis://[user:password@]host[:port][/database]}, {@code rediss://} or {@code pika://} with TLS; also {@code valkey[s]://}, or no scheme. */
  public static RedisAddress parse(String text) {
    try {
      URI uri = new URI(text.contains("://") ? text.strip() : "redis://" + text.strip());
      String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
      boolean tls = scheme.matches("(redis|valkey)s|pika");
      if (!scheme.matches("(redis|valkey)s?|pika") || uri.getHost() == null || uri.getPort() > MAX_PORT) {
        throw new IllegalArgumentException(
            "expected an address such as redis://host:6379, or rediss:// or pika:// for TLS");
      }
      String path = uri.getPath() == null ? "" : uri.getPath().replaceAll("^/|/$", "");
      String login = uri.getUserInfo() == null ? "" : uri.getUserInfo();
      int colon = login.indexOf(':');
      String user = colon > 0 ? login.substring(0, colon) : null;
      String password = login.isEmpty() ? null : login.substring(colon + 1);
      return new RedisAddress(uri.getHost().replaceAll("[\\[\\]]", ""),
          uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort(),
          tls, user, password, database(path, uri.getQuery()));
    } catch (URISyntaxException wrong) {
      throw new IllegalArgumentException(
          "invalid address: " + wrong.getReason()
              + "; percent-encode special characters in a password, such as %40 for @",
          wrong);
    }
  }

  /** Clients name the database in the path, or as {@code ?db=3}. */
  private static @Nullable String database(String path, @Nullable String query) {
    Matcher parameter = DATABASE_PARAMETER.matcher(query == null ? "" : query);
    if (!parameter.find()) {
      return path.isEmpty() ? null : path;
    }
    if (!path.isEmpty() && !path.equals(parameter.group(1))) {
      throw new IllegalArgumentException("the address names two databases");
    }
    return parameter.group(1);
  }

  /** Whether it looks like a URL or {@code host:port}. */
  public static boolean isAddress(String text) {
    return text.strip().matches("[\\w+-]+://.*|[^/]+:\\d+(/\\w*)?");
  }

  /** @param caFile certificates in PEM format; null: no change */
  public RedisAddress trusting(@Nullable Path caFile) throws IOException {
    if (caFile != null && !tls) {
      throw new IllegalArgumentException(
          "a CA file is given, but " + this + " does not use TLS; write rediss://");
    }
    return caFile == null
        ? this
        : new RedisAddress(host, port, tls, user, password, database, PemFiles.trusting(caFile));
  }

  /** Another server with the same credentials. */
  public RedisAddress at(String otherHost, int otherPort) {
    return new RedisAddress(otherHost, otherPort, tls, user, password, database, trust);
  }

  public RedisAddress withPassword(@Nullable String given) {
    return given == null ? this : new RedisAddress(host, port, tls, user, given, database, trust);
  }

  public RedisAddress withDatabase(@Nullable String given) {
    return given == null ? this : new RedisAddress(host, port, tls, user, password, given, trust);
  }

  /** The AUTH name for a table or one of its ACL users: {@code shop}, {@code app@shop}, {@code acme/shop} or {@code acme/app@shop}. */
  public static String loginName(@Nullable String user, String table) {
    int local = table.indexOf('/') + 1;
    return user == null ? table : table.substring(0, local) + user + "@" + table.substring(local);
  }

  /** SELECT cannot leave a tenant, so a qualified table name becomes part of the login. */
  public RedisAddress withTenantLogin() {
    if (database == null || !database.contains("/")) {
      return this;
    }
    if (user != null && (user.contains("/") || user.contains("@"))) {
      throw new IllegalArgumentException(
          "both the user " + user + " and " + database + " name a table; give only one");
    }
    String aclUser = database.startsWith(user + "/") ? null : user;
    return new RedisAddress(host, port, tls, loginName(aclUser, database),
        Objects.requireNonNullElse(password, ""), null, trust);
  }

  /** Identifies the table without secrets. The user is part of it, because it can choose the tenant. */
  public String identity() {
    return this + " as " + Objects.requireNonNullElse(user, "default");
  }

  /** Without secrets. */
  @Override
  public String toString() {
    return (tls ? "rediss://" : "redis://") + host + ":" + port + (database == null ? "" : "/" + database);
  }
}
