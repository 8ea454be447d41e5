package io.pika.cli.feed;

import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.source.ServerInfo;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a server's feed. Choosing changes nothing on the server.
 *
 * @param method null: the first that the server offers
 * @param mayConfigure the user allows notifications to be turned on
 */
public record FeedChoice(@Nullable Method method, boolean mayConfigure) {
  /** The feeds that a user can ask for. */
  public enum Method {
    NOTIFICATIONS, MONITOR
  }

  /** The checkpoint is that of an interrupted run, or empty. */
  public ChangeFeed choose(Connector server, ServerInfo info, long database, String checkpoint)
      throws IOException {
    if (info.isTable()) {
      return new TableFeed(server, checkpoint);
    }
    if (info.isKvrocks() && info.field("role").equals("slave")) {
      throw new RedisTrouble("the MONITOR of a Kvrocks replica shows no writes; import from its master");
    }
    boolean notifies = !info.isClassicPika() && !info.isKvrocks();
    if (!notifies && (method == Method.NOTIFICATIONS || mayConfigure)) {
      throw new RedisTrouble("Pika and Kvrocks are followed by MONITOR, not by keyspace notifications");
    }
    MonitorFeed monitor = new MonitorFeed(server, info, database);
    if (!notifies || method == Method.MONITOR) {
      Optional<String> refusal = monitor.refusal();
      if (refusal.isPresent()) {
        throw new RedisTrouble("the source refuses MONITOR, so it cannot be followed: " + refusal.get());
      }
      return monitor;
    }
    NotificationFeed notifications = NotificationFeed.inspect(server, database, mayConfigure, checkpoint);
    Optional<String> obstacle = notifications.obstacle();
    if (obstacle.isEmpty() && (notifications.isConfirmed() || method == Method.NOTIFICATIONS)) {
      return notifications;
    }
    Optional<String> refusal = method == null ? monitor.refusal() : Optional.of("--feed excludes it");
    if (refusal.isEmpty()) {
      return monitor;
    }
    if (obstacle.isEmpty()) {
      return notifications;
    }
    throw new RedisTrouble("the source cannot be followed. Keyspace notifications: " + obstacle.get()
        + ". MONITOR: " + refusal.get());
  }
}
