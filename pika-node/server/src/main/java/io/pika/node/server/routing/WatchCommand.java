package io.pika.node.server.routing;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.connection.SessionHandler;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.WatchedKeys;
import io.pika.node.store.api.WatchStamp;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.KeyedSink;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Router;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One WATCH: collects its keys' stamps from the leaders of their slots. It watches all keys or none. Runs on the connection's event loop. */
public final class WatchCommand {
  private static final Reply.Err INSIDE_MULTI = Reply.error("ERR WATCH inside MULTI is not allowed");
  private static final Reply.Err TOO_MANY = Reply
      .error("ERR a connection can watch at most " + WatchedKeys.MAX_KEYS + " keys");

  private final Router router;
  private final ClientConnection connection;
  private final PendingReply reply;
  private final Map<Bytes, byte[]> stamps = new LinkedHashMap<>();
  private int unansweredKeys;
  private Reply.@Nullable Err failure;

  private WatchCommand(Router router, ClientConnection connection, PendingReply reply) {
    this.router = router;
    this.connection = connection;
    this.reply = reply;
  }

  public static SessionHandler handler(Router router) {
    return (connection, request, reply) -> new WatchCommand(router, connection, reply).run(request);
  }

  private void run(Request request) {
    Session session = connection.session();
    WatchedKeys before = session.watched();
    unansweredKeys = request.size() - 1;
    if (session.queue() != null) {
      reply.complete(INSIDE_MULTI);
    } else if (unansweredKeys + (before == null ? 0 : before.size()) > WatchedKeys.MAX_KEYS) {
      reply.complete(TOO_MANY);
    } else if (before != null && before.table() != session.table()) {
      before.spanTables();
      reply.complete(Reply.OK);
    } else {
      ask(IntStream.range(1, request.size()).mapToObj(request::arg).toList());
    }
  }

  private void ask(List<byte[]> keys) {
    Table table = connection.table();
    if (table == null) {
      collect(keys, RouteErrors.DROPPED);
    } else if (table.crossSlot() != CrossSlot.ATOMIC
        && table.partitioner().common(keys) == Partitioner.SEVERAL) {
      collect(keys, RouteErrors.CROSS_SLOT);
    } else {
      keys.stream().collect(Collectors.groupingBy(table::slotOf))
          .forEach((slot, own) -> ask(table, slot, own));
    }
  }

  private void ask(Table table, int slot, List<byte[]> keys) {
    List<byte[]> words = new ArrayList<>(keys);
    words.addFirst(Bytes.of(Command.WATCH.redisName()).array());
    router.routeToSlot(table, slot, Request.of(words.toArray(byte[][]::new)), connection.session().protocol(),
        connection.batch(),
        new KeyedSink(() -> keys, answer -> {
          if (RouteErrors.CROSS_SLOT.equals(answer)) {
            connection.batch().execute(() -> askAfterSplit(keys));
          } else {
            connection.onLoop(() -> collect(keys, ReplyReader.open(answer)));
          }
        }));
  }

  private void askAfterSplit(List<byte[]> keys) {
    if (connection.channel().isOpen()) {
      connection.back(() -> ask(keys));
    } else {
      collect(keys, RouteErrors.CROSS_SLOT);
    }
  }

  private void collect(List<byte[]> keys, Reply answer) {
    if (answer instanceof Reply.Bulk(byte[] all) && all.length == keys.size() * WatchStamp.BYTES) {
      for (int i = 0; i < keys.size(); i++) {
        stamps.put(Bytes.of(keys.get(i)),
            Arrays.copyOfRange(all, i * WatchStamp.BYTES, (i + 1) * WatchStamp.BYTES));
      }
    } else {
      failure = answer instanceof Reply.Err error ? error : ReplyReader.NONSENSE;
      answer.release();
    }
    unansweredKeys -= keys.size();
    if (unansweredKeys == 0) {
      reply.complete(failure == null ? watch() : failure);
    }
  }

  private Reply watch() {
    Session session = connection.session();
    WatchedKeys watched = Objects.requireNonNullElseGet(session.watched(),
        () -> new WatchedKeys(session.table()));
    stamps.forEach((key, stamp) -> watched.add(key.array(), stamp));
    session.watched(watched);
    return Reply.OK;
  }
}
