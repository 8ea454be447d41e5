package io.pika.cli.redis;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a server is and who logs in there.
 *
 * @param user null: the password is the default user's
 * @param database a number, or a table's name; null: the one that a connection begins on
 */
public record RedisAddress(String host, int port, boolean tls, @Nullable String user,
    @Nullable String password, @Nullable String database) {
  private static final int DEFAULT_PORT = 6379;
  private static final Pattern DATABASE_PARAMETER = Pattern.compile("(?:^|&)(?:db|database)=([^&]+)");

  /** {@code redis://[user:password@]host[:port][/database]}, {@code rediss://} with TLS. */
  public static RedisAddress parse(String text) {
    try {
      URI uri = new URI(text);
      String scheme = uri.getScheme();
      boolean tls = "rediss".equals(scheme);
      if (!tls && !"redis".equals(scheme) || uri.getHost() == null) {
        throw new IllegalArgumentException("an address is like redis://host:6379, or rediss:// with TLS");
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
          "no address: " + wrong.getReason() + "; special characters of a password are written as %40",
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

  public static boolean isAddress(String text) {
    return text.startsWith("redis://") || text.startsWith("rediss://");
  }

  /** Another server with the same credentials. */
  public RedisAddress at(String otherHost, int otherPort) {
    return new RedisAddress(otherHost, otherPort, tls, user, password, database);
  }

  public RedisAddress withPassword(@Nullable String given) {
    return given == null ? this : new RedisAddress(host, port, tls, user, given, database);
  }

  public RedisAddress withDatabase(@Nullable String given) {
    return given == null ? this : new RedisAddress(host, port, tls, user, password, given);
  }

  /** Without secrets. */
  @Override
  public String toString() {
    return (tls ? "rediss://" : "redis://") + host + ":" + port + (database == null ? "" : "/" + database);
  }
}
