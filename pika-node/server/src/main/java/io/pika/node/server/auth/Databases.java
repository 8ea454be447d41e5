package io.pika.node.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.control.ManagerDatabases;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Creates a tenant's numbered databases on first use. Until then a session is on {@link Session#NO_TABLE}, so a handshake uses no
 * quota. Errors go to the command rather than to SELECT: after a failed SELECT, a pipeline would write to the wrong database.
 */
public final class Databases {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  /** Limits the calls that a tenant over its quota can cause. */
  private static final Duration ERROR_LIFETIME = Duration.ofSeconds(1);
  private static final Duration ABANDONED_AFTER = Duration.ofSeconds(2);
  /** MULTI is here because the commands behind a failed MULTI would run one by one. */
  private static final Set<String> NEED_NO_TABLE = Set.of("auth", "hello", "select", "reset", "quit", "ping",
      "echo", "time",
      "info", "role", "dbsize", "command", "cluster", "readonly", "readwrite", "multi", "discard", "unwatch",
      "config|get",
      "acl|whoami", "client|id", "client|info", "client|getname", "client|setname", "client|setinfo",
      "client|reply",
      "client|no-evict", "client|no-touch");

  private record Key(int tenant, int database) {}

  private final TableAccess access;
  private final ConnectionQuotas quotas;
  private final ManagerDatabases creator;
  private final Duration timeout;
  private final Ticker clock;
  private final Cache<Key, Creation> creations;

  public Databases(TableAccess access, ConnectionQuotas quotas, ManagerDatabases creator, Duration timeout,
      Ticker clock) {
    this.access = access;
    this.quotas = quotas;
    this.creator = creator;
    this.timeout = timeout;
    this.clock = clock;
    this.creations = Caffeine.newBuilder().expireAfterAccess(ABANDONED_AFTER).ticker(clock)
        .executor(Runnable::run).build();
  }

  static boolean needsTable(Session session, Request request) {
    Command command = Objects.requireNonNull(request.command());
    if (session.queue() != null) {
      return command != Command.DISCARD && command != Command.RESET && command != Command.QUIT;
    }
    SubCommand subCommand = request.subCommand();
    return !NEED_NO_TABLE.contains(command.redisName())
        && (subCommand == null || !NEED_NO_TABLE.contains(subCommand.redisName()));
  }

  /**
   * Puts a tenant's session on its database, or asks for that database if the request needs it. Called again while the request is
   * held, on the session's event loop. Returns the reason why the request fails, if any.
   */
  Reply.@Nullable Err open(Session session, Request request) {
    Key key = new Key(session.tenant(), session.database());
    Table table = access.database(key.tenant, key.database);
    if (table == null || table.state() == TableState.CREATING) {
      return needsTable(session, request) ? create(key.tenant, key.database) : null;
    }
    creations.invalidate(key);
    Reply.Err full = quotas.acquire(session, key.tenant, table);
    if (full == null) {
      session.select(table);
      return access.refusal(session);
    }
    return needsTable(session, request) || request.command() == Command.DBSIZE ? full : null;
  }

  /** Asks for a database that does not exist. Called again until it does. Returns the reason why it never will, if any. */
  public Reply.@Nullable Err create(int tenant, int database) {
    return creations.get(new Key(tenant, database), Creation::new).poll();
  }

  /** Shared by all connections that wait for one database, with at most one call in flight. */
  private final class Creation {
    private final Key key;
    private final long startedNanos = clock.read();
    private long changedNanos = startedNanos;
    private @Nullable CompletableFuture<String> call;
    private Reply.@Nullable Err error;

    Creation(Key key) {
      this.key = key;
    }

    synchronized Reply.@Nullable Err poll() {
      long now = clock.read();
      if (error != null) {
        if (now - changedNanos < ERROR_LIFETIME.toNanos()) {
          return error;
        }
        creations.asMap().remove(key, this);
        return null;
      }
      if (call != null && call.state() == Future.State.SUCCESS && !call.resultNow().isEmpty()) {
        error = Reply.error("ERR database " + key.database + " cannot be created: " + call.resultNow());
      } else if (now - startedNanos > timeout.toNanos()) {
        error = Reply
            .error("TRYAGAIN the manager has not created database " + key.database + " within wake-timeout");
      } else if (call == null || (call.isDone() && now - changedNanos > RETRY_INTERVAL.toNanos())) {
        call = creator.create(key.tenant, key.database);
      } else {
        return null;
      }
      changedNanos = now;
      return error;
    }
  }
}
