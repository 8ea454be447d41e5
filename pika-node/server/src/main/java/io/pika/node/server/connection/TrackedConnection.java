package io.pika.node.server.connection;

import io.netty.channel.ChannelFutureListener;
import io.pika.core.bytes.Bytes;
import io.pika.node.notification.pubsub.Message;
import io.pika.node.notification.tracking.Tracker;
import io.pika.node.notification.tracking.Tracking;
import io.pika.node.notification.tracking.TrackingOptions;
import io.pika.node.notification.tracking.TrackingOptions.Option;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects a {@link Tracker} to its connection's requests and replies. On the connection's event loop, except {@link #options}. */
public final class TrackedConnection {
  private static final Bytes CHANNEL = Bytes.of("__redis__:invalidate");

  private final ClientConnection connection;
  private final Tracking tracking;
  private final Predicate<Session> admitted;
  private final ChannelFutureListener onClose = _ -> stop();
  private volatile TrackingOptions options;
  private Tracker tracker;
  private @Nullable ClientConnection target;
  /** CLIENT CACHING applies to the next command or transaction. */
  private boolean caching;
  private boolean redirectBroken;

  TrackedConnection(ClientConnection connection, Tracking tracking, TrackingOptions options,
      Predicate<Session> admitted) {
    this.connection = connection;
    this.tracking = tracking;
    this.options = options;
    this.admitted = admitted;
    this.tracker = tracking.open(connection.session().table(), options, connection.replies()::drainSoon);
  }

  /** Null while CLIENT TRACKING is off. Any thread. */
  public static @Nullable TrackedConnection of(ClientConnection connection) {
    return connection.replies().tracking;
  }

  /** Replies once the leaders report changes, so that the first reads are not flushed. */
  void start(TrackingOptions applied, @Nullable ClientConnection redirect, PendingReply reply) {
    options = applied;
    target = redirect;
    redirectBroken = false;
    caching = false;
    connection.replies().tracking = this;
    connection.session().tracking(this::stop);
    var _ = tracking.ready(tracker).thenRunAsync(() -> {
      if (of(connection) == this) {
        tracker.start(applied);
      }
      reply.complete(Reply.OK);
    }, connection.channel().eventLoop());
    connection.channel().closeFuture().removeListener(onClose).addListener(onClose);
  }

  private void stop() {
    if (of(connection) == this) {
      connection.replies().tracking = null;
      connection.session().tracking(null);
      connection.channel().closeFuture().removeListener(onClose);
      tracker.close();
    }
  }

  /** Tracking follows the session to another table. Keys of the old one are no longer tracked, so the cache is flushed. */
  public void followTable() {
    if (tracker.table() != connection.session().table() && connection.session().table() != Session.NO_TABLE) {
      tracker.close();
      tracker = tracking.open(connection.session().table(), options, connection.replies()::drainSoon);
      tracker.start(options);
      tracker.flush();
    }
  }

  public TrackingOptions options() {
    return options;
  }

  /** Before a command is routed. A transaction's commands come here just before their EXEC. */
  void observe(Request request, CommandSpec row) {
    // This command may have opened the session's database.
    followTable();
    long number = connection.replies().newestRequest();
    Command command = request.command();
    boolean inTransaction = connection.session().queue() != null && command != Command.EXEC
        && command != Command.DISCARD;
    if (row.has(Flag.READS) || row.group() == Group.SCRIPTS) {
      if (options.has(Option.OPTIN) == caching) {
        tracker.read(number, request);
      }
    } else if (row.has(Flag.WRITES) && !row.has(Flag.BLOCKING)) {
      if (!options.has(Option.NOLOOP)) {
        tracker.write(number, request);
      } else if (!inTransaction) {
        tracker.suppress(number, request);
      }
    }
    if (request.subCommand() == SubCommand.CLIENT_CACHING) {
      caching |= cachingReply(request).equals(Reply.OK);
    } else if (command != Command.CLIENT && command != Command.MULTI && !inTransaction) {
      caching = false;
    }
  }

  public Reply cachingReply(Request request) {
    boolean yes = request.argIs(2, "YES");
    if (!yes && !request.argIs(2, "NO")) {
      return Reply.SYNTAX_ERROR;
    }
    Option needed = yes ? Option.OPTIN : Option.OPTOUT;
    return options.has(needed)
        ? Reply.OK
        : Reply.error("ERR CLIENT CACHING " + (yes ? "YES" : "NO")
            + " is only valid when tracking is enabled in " + needed + " mode.");
  }

  /** For CLIENT TRACKINGINFO. */
  public List<String> flags() {
    List<String> flags = new ArrayList<>(List.of("on"));
    for (Option option : new TreeSet<>(options.flags())) {
      flags.add(option.name().toLowerCase(Locale.ROOT));
      if (caching && option != Option.NOLOOP) {
        flags.add(option == Option.OPTIN ? "caching-yes" : "caching-no");
      }
    }
    if (redirectBroken) {
      flags.add("broken_redirect");
    }
    return flags;
  }

  void answered(long request, Reply reply) {
    tracker.answered(request, reply);
  }

  /** Sends the due invalidations to the redirect target, and returns the pushes for this connection. */
  List<Message> pushesAfter(long answered) {
    List<Reply> due = tracker.take(answered);
    int table = tracker.table();
    boolean takesPushes = connection.session().protocol() == 3;
    ClientConnection other = target;
    if (due.isEmpty()) {
      return List.of();
    }
    if (other == null) {
      return takesPushes ? due.stream().map(keys -> push(table, "invalidate", keys)).toList() : List.of();
    }
    redirectBroken = !other.channel().isOpen() || other.session().table() != table;
    if (!redirectBroken) {
      other.onLoop(() -> redirect(table, due, other));
    }
    return redirectBroken && takesPushes
        ? List.of(push(table, "tracking-redir-broken", Reply.of(other.id())))
        : List.of();
  }

  /** On the target's event loop. */
  private void redirect(int table, List<Reply> due, ClientConnection other) {
    if (admitted.test(other.session())) {
      for (Reply keys : due) {
        other.deliver(other.session().protocol() == 3
            ? push(table, "invalidate", keys)
            : Message.onChannel(table, CHANNEL, keys));
      }
    }
  }

  private static Message push(int table, String kind, Reply content) {
    return Message.direct(table, Reply.push(List.of(Reply.bulk(kind), content)));
  }
}
