package io.pika.node.server.routing;

import static java.util.Objects.requireNonNull;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.Table;
import io.pika.node.acl.User;
import io.pika.node.engine.executor.Workers;
import io.pika.node.search.command.SearchCommands;
import io.pika.node.search.command.TableLeaders;
import io.pika.node.search.schema.RowReader;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientMemory;
import io.pika.node.server.connection.Dispatcher;
import io.pika.node.server.connection.PendingReply;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.Router;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a session's search commands on a pool, where they wait for the table's leaders. Other commands pass through. */
public record SearchRouter(SearchCommands commands, Router router, TableUsers users, Workers pool,
    LongAdder rowsRead, TenantMemory memory,
    Dispatcher.KeyCommands others) implements Dispatcher.KeyCommands {
  private static final Logger LOG = LoggerFactory.getLogger(SearchRouter.class);
  private static final long CHARGE_STEP_BYTES = 256 << 10;
  private static final Reply.Err OVERLOADED = Reply
      .error("TRYAGAIN too many search commands are running on this node");
  /** The router answers by its own deadline, well before this. */
  private static final long MAX_WAIT_MINUTES = 10;

  @Override
  public void run(ClientConnection connection, Request request, PendingReply reply) {
    Table table = requireNonNull(request.command()).spec().group() == Group.SEARCHES
        ? connection.table()
        : null;
    if (table == null) {
      others.run(connection, request, reply);
      return;
    }
    // The connection may close and release its buffer meanwhile.
    Request copy = Request.of(request.args());
    User user = users.of(connection.session());
    int account = ClientMemory.accountOf(connection.session());
    // The merge cannot wait for memory: it has a worker, and the leaders' results have already arrived.
    Charge charge = memory.open(account, Holder.NOT_EVICTABLE);
    var caller = new SearchCommands.Caller(new Leaders(router, table),
        (prefix, access) -> user == null || user.mayUseKeysWith(prefix, access, copy), rows -> {
          rowsRead.add(rows);
          reply.addRowsRead(rows);
        }, bytes -> count(charge, bytes), holder -> memory.open(account, holder));
    Runnable search = () -> {
      try {
        reply.complete(execute(copy, caller));
      } finally {
        charge.close();
      }
    };
    if (!pool.offer(table.id(), search)) {
      charge.close();
      reply.complete(OVERLOADED);
    }
  }

  /** The size is an estimate, so it is capped: it must not get the clients of other tenants evicted. */
  private void count(Charge charge, long bytes) {
    long capped = Math.min(bytes, memory.limitBytes() / 8);
    if (capped > charge.bytes() + CHARGE_STEP_BYTES) {
      charge.set(capped);
    }
  }

  private Reply execute(Request request, SearchCommands.Caller caller) {
    try {
      return commands.run(request, caller);
    } catch (RefusalException refused) {
      return refused.reply();
    } catch (RuntimeException | StackOverflowError bug) {
      LOG.error("Internal error in {}", request, bug);
      return Reply.error("ERR internal error, see the node's log");
    }
  }

  @Override
  public @Nullable Request inFrame(ClientConnection connection, Table table, Request request) {
    return others.inFrame(connection, table, request);
  }

  private record Leaders(Router router, Table known) implements TableLeaders {
    @Override
    public int table() {
      return known.id();
    }

    @Override
    public List<RowReader> ask(Request request) {
      CompletableFuture<List<Reply>> results = new CompletableFuture<>();
      router.routeToAll(known, request, 2, reply -> results
          .complete(reply instanceof Reply.Array(List<Reply> items)
              ? items.stream().map(ReplyReader::open).toList()
              : List.of(reply)));
      try {
        return results.get(MAX_WAIT_MINUTES, TimeUnit.MINUTES).stream().map(Leaders::open).toList();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        throw new RefusalException("IOERR the node is stopping");
      } catch (ExecutionException | TimeoutException e) {
        throw new RefusalException("IOERR the table's leaders did not answer");
      }
    }

    private static RowReader open(Reply result) {
      if (result instanceof Reply.Bulk(byte[] bytes)) {
        return new RowReader(bytes);
      }
      throw new RefusalException(result instanceof Reply.Err error ? error : ReplyReader.NONSENSE);
    }
  }
}
