package io.pika.node.server.stats;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.model.Table;
import io.pika.node.control.ManagerDatabases;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The stored bytes of a table or of a tenant's shared databases, as the manager has measured them, for INFO. Any thread. */
public final class StoredSizes {
  private static final Duration FRESH_FOR = Duration.ofSeconds(1);
  private static final Duration KEPT_FOR = Duration.ofMinutes(5);
  /** Clients send INFO when they connect, also while no manager runs. */
  private static final long TIMEOUT_MS = 250;
  private static final int MAX_SCOPES = 16_384;

  private final ManagerDatabases manager;
  private final Cache<Integer, Long> known = Caffeine.newBuilder().maximumSize(MAX_SCOPES)
      .expireAfterWrite(KEPT_FOR).executor(Runnable::run).build();
  private final Cache<Integer, CompletableFuture<?>> calls = Caffeine.newBuilder().maximumSize(MAX_SCOPES)
      .expireAfterWrite(FRESH_FOR)
      .executor(Runnable::run).build();

  public StoredSizes(ManagerDatabases manager) {
    this.manager = manager;
  }

  /** Completes when {@link #last} is current, or the manager is late. */
  public CompletableFuture<?> refresh(int scope, List<Table> tables) {
    return calls.get(scope,
        _ -> manager.storedBytes(tables.stream().map(Table::id).toList()).handle((reply, _) -> {
          if (reply != null) {
            known.put(scope, reply.getBytes());
          }
          return true;
        }).completeOnTimeout(false, TIMEOUT_MS, TimeUnit.MILLISECONDS));
  }

  public long last(int scope) {
    return Objects.requireNonNullElse(known.getIfPresent(scope), 0L);
  }
}
