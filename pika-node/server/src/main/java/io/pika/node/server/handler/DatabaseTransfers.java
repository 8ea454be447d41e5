package io.pika.node.server.handler;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.SwapDatabasesReply;
import io.pika.node.command.args.CopyOptions;
import io.pika.node.coordinator.KeyTransfers;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.server.auth.Databases;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Session;
import io.pika.node.server.spi.ServerParts;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** MOVE, COPY with DB, and SWAPDB, between a tenant's shared databases. Each runs alone on its connection, and waits on a virtual thread. */
public final class DatabaseTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseTransfers.class);
  private static final long POLL_MS = 10;
  /** Each may hold a value in memory. */
  private static final int MAX_RUNNING = 1024;
  private static final int MAX_RUNNING_PER_TENANT = 128;
  private static final Reply.Err OUT_OF_RANGE = Reply.error("ERR DB index is out of range");
  private static final Reply.Err SAME = Reply.error(
      "ERR source and destination objects are the same");
  private static final Reply.Err NOT_SHARED = Reply.error(
      "ERR keys move only between the databases 0 to 15 of a tenant with shared databases,"
          + " after a login that names no table; see 'pika tenant set --databases shared'");
  private static final Reply.Err BUSY = Reply.error(
      "TRYAGAIN too many commands between databases are running");

  private final ServerParts parts;
  private final TableAccess access;
  private final Databases databases;
  private final Activator activator;
  private final KeyTransfers keys;
  private final Map<Integer, Integer> running = new HashMap<>();
  private int runningInAll;

  private interface Work {
    Reply run(long deadlineMs) throws InterruptedException;
  }

  public DatabaseTransfers(ServerParts parts, TableAccess access, Databases databases, Activator activator,
      KeyTransfers keys) {
    this.parts = parts;
    this.access = access;
    this.databases = databases;
    this.activator = activator;
    this.keys = keys;
  }

  public void move(ClientConnection connection, Request request, PendingReply reply) {
    long index = new Args(request, 2).takeLong();
    if (access.isCurrent(connection.session(), index)) {
      throw new RefusalException(SAME);
    }
    transfer(connection.session(), KeyTransfers.Kind.MOVE, request, index, reply);
  }

  /** For a COPY to another database than the session's. */
  public void copy(ClientConnection connection, Request request, PendingReply reply) {
    CopyOptions options = CopyOptions.parse(request);
    transfer(connection.session(),
        options.replace() ? KeyTransfers.Kind.COPY_REPLACING : KeyTransfers.Kind.COPY, request,
        options.database().orElseThrow(), reply);
  }

  private void transfer(Session session, KeyTransfers.Kind kind, Request request, long index,
      PendingReply reply) {
    int target = checked(session, index);
    int tenant = session.tenant();
    int source = session.database();
    Bytes from = Bytes.of(request.arg(1));
    Bytes to = kind == KeyTransfers.Kind.MOVE ? from : Bytes.of(request.arg(2));
    start(tenant, reply, deadlineMs -> {
      for (long pauseMs = 0; !parts.timer().hasExpired(deadlineMs); pauseMs = KeyTransfers
          .backoffMs(pauseMs)) {
        Thread.sleep(pauseMs);
        Table one = open(tenant, source);
        Table other = open(tenant, target);
        Optional<Reply> done = areActive(one, other)
            ? keys.attempt(kind, new KeyTransfers.Place(one, from), new KeyTransfers.Place(other, to),
                Math.max(1, deadlineMs - parts.timer().nowMs()))
            : Optional.empty();
        if (done.isPresent()) {
          return done.get();
        }
      }
      return Reply.error(
          "CLUSTERDOWN the two databases were not available together within wake-timeout; nothing was changed");
    });
  }

  /** If not, wakes them, and returns when they should be looked up again. */
  private boolean areActive(Table one, Table other) {
    List<CompletableFuture<Optional<Reply.Err>>> wakes = Stream.of(one, other).filter(Activator::isInactive)
        .map(table -> {
          CompletableFuture<Optional<Reply.Err>> woken = new CompletableFuture<>();
          activator.hold(table.id(), failure -> woken.complete(Optional.ofNullable(failure)));
          return woken;
        }).toList();
    for (CompletableFuture<Optional<Reply.Err>> wake : wakes) {
      Optional<Reply.Err> failure = wake.join();
      if (failure.isPresent()) {
        throw new RefusalException(failure.get());
      }
    }
    return wakes.isEmpty() && one.id() != other.id();
  }

  public void swap(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    Args args = new Args(request, 1);
    long firstIndex = args.takeLong(Reply.error("ERR invalid first DB index"));
    long secondIndex = args.takeLong(Reply.error("ERR invalid second DB index"));
    int first = checked(session, firstIndex);
    int second = checked(session, secondIndex);
    int tenant = session.tenant();
    if (first == second) {
      reply.complete(Reply.OK);
      return;
    }
    String id = Long.toHexString(parts.random().nextLong()) + Long.toHexString(parts.random().nextLong());
    start(tenant, reply, deadlineMs -> {
      open(tenant, first);
      open(tenant, second);
      while (!parts.timer().hasExpired(deadlineMs)) {
        SwapDatabasesReply answer = parts.databases().swap(tenant, first, second, id)
            .exceptionally(_ -> SwapDatabasesReply.getDefaultInstance()).join();
        if (answer.getDone() || !answer.getRefusal().isEmpty()) {
          return answer.getDone()
              ? Reply.OK
              : Reply.error("ERR the databases cannot be swapped: " + answer.getRefusal());
        }
        Thread.sleep(10 * POLL_MS);
      }
      return Reply.error(
          "IOERR the manager has not swapped the databases within wake-timeout; the outcome of this write is unknown");
    });
  }

  private static int checked(Session session, long index) {
    if (!session.sharesServer() || !session.spansDatabases()) {
      throw new RefusalException(NOT_SHARED);
    }
    if (index < 0 || index >= Tenant.DATABASES) {
      throw new RefusalException(OUT_OF_RANGE);
    }
    return (int) index;
  }

  /** Creates the database if need be. The creation has its own deadline. */
  private Table open(int tenant, int database) throws InterruptedException {
    Table table = access.database(tenant, database);
    while (table == null || table.state() == TableState.CREATING) {
      Reply.Err failure = databases.create(tenant, database);
      if (failure != null) {
        throw new RefusalException(failure);
      }
      Thread.sleep(POLL_MS);
      table = access.database(tenant, database);
    }
    if (!table.isServerless() || table.blocked()) {
      throw new RefusalException("ERR database " + database
          + (table.blocked() ? " is blocked by its operator" : " is not serverless"));
    }
    return table;
  }

  private void start(int tenant, PendingReply reply, Work work) {
    admit(tenant);
    long deadlineMs = parts.timer().nowMs() + activator.timeoutMs();
    Thread.ofVirtual().name("database-transfer").start(() -> {
      Reply answer = run(work, deadlineMs);
      leave(tenant);
      reply.complete(answer);
    });
  }

  private static Reply run(Work work, long deadlineMs) {
    try {
      return work.run(deadlineMs);
    } catch (RefusalException refused) {
      return refused.reply();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return Reply.error("IOERR this node is stopping; the outcome of this write is unknown");
    } catch (RuntimeException | OutOfMemoryError bug) {
      LOG.error("A command between databases failed", bug);
      return SlotExecutor.INTERNAL;
    }
  }

  private synchronized void admit(int tenant) {
    if (runningInAll == MAX_RUNNING || running.getOrDefault(tenant, 0) == MAX_RUNNING_PER_TENANT) {
      throw new RefusalException(BUSY);
    }
    runningInAll++;
    running.merge(tenant, 1, Integer::sum);
  }

  private synchronized void leave(int tenant) {
    runningInAll--;
    running.computeIfPresent(tenant, (_, count) -> count == 1 ? null : count - 1);
  }
}
