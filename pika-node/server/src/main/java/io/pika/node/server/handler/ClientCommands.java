package io.pika.node.server.handler;

import io.pika.node.server.drain.ClientDrain;
import io.pika.core.bytes.Bytes;
import io.pika.node.notification.pubsub.ChannelKind;
import io.pika.node.notification.tracking.TrackingOptions;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.BlockedClient;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientConnections;
import io.pika.node.server.connection.Observers;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.connection.TrackedConnection;
import io.pika.node.server.session.Addresses;
import io.pika.node.server.session.ClientNames;
import io.pika.node.server.session.ClientPauses;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.WatchedKeys;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * CLIENT, as networking.c of Redis 7.4 answers it, but that a connection sees, kills and pauses only connections of its
 * own table.
 */
public final class ClientCommands {
  private static final Reply.Err NO_SUCH_CLIENT = Reply.error("ERR No such client");
  private static final Reply.Err BAD_ID = Reply.error("ERR client-id should be greater than 0");

  private static final Reply.Err NOT_TRACKING = Reply
      .error("ERR CLIENT CACHING can be called only when the client is in"
          + " tracking mode with OPTIN or OPTOUT mode enabled");

  private static final int MAX_INFO_BYTES = 1024;

  private final ClientConnections connections;
  private final ClientPauses pauses;
  private final TableNames names;
  private final LongSupplier nanoTime;
  private final Observers observers;

  /** Names of tables for what people read. */
  public interface TableNames {
    String name(Session session);
  }

  public ClientCommands(ClientConnections connections, ClientPauses pauses, TableNames names,
      LongSupplier nanoTime,
      Observers observers) {
    this.observers = observers;
    this.connections = connections;
    this.pauses = pauses;
    this.names = names;
    this.nanoTime = nanoTime;
  }

  Reply run(ClientConnection connection, SubCommand subCommand, Request request) {
    Session session = connection.session();
    Args args = new Args(request, 2);
    TrackedConnection tracked = TrackedConnection.of(connection);
    return switch (subCommand) {
      case CLIENT_ID -> Reply.of(connection.id());
      case CLIENT_GETNAME -> session.name().isEmpty() ? Reply.NIL : Reply.bulk(session.name());
      case CLIENT_SETNAME -> {
        session.name(ClientNames.checked(args.takeBytes()));
        yield Reply.OK;
      }
      case CLIENT_INFO -> Reply.verbatim("txt", line(connection));
      case CLIENT_LIST -> list(connection, args);
      case CLIENT_KILL ->
        request.size() == 3 ? killAddress(connection, args) : killMatching(connection, args);
      case CLIENT_PAUSE -> pause(session, args);
      case CLIENT_UNPAUSE -> {
        pauses.resume(session.table());
        yield Reply.OK;
      }
      case CLIENT_REPLY -> reply(session, args);
      case CLIENT_MAINT_NOTIFICATIONS -> maintenanceNotifications(connection, request, args);
      case CLIENT_NO_EVICT -> onOrOff(args);
      case CLIENT_UNBLOCK -> unblock(connection, args);
      case CLIENT_SETINFO -> setInfo(session, args);
      case CLIENT_NO_TOUCH -> {
        Reply reply = onOrOff(args);
        session.noTouch(request.argIs(2, "ON"));
        yield reply;
      }
      case CLIENT_GETREDIR -> Reply.of(redirect(tracked));
      case CLIENT_TRACKINGINFO -> trackingInfo(tracked);
      case CLIENT_CACHING -> tracked == null ? NOT_TRACKING : tracked.cachingReply(request);
      case CLIENT_HELP -> HelpTexts.CLIENT;
      default -> throw new IllegalStateException(subCommand.redisName() + " is not served but came here");
    };
  }

  /** A connection of the same table whose command waits answers as if its time were over, or an error. */
  private Reply unblock(ClientConnection asking, Args args) {
    long id = args.takeLong();
    BlockedClient.End how = BlockedClient.End.AS_TIMEOUT;
    if (args.hasNext()) {
      how = switch (args.takeUpper()) {
        case "TIMEOUT" -> BlockedClient.End.AS_TIMEOUT;
        case "ERROR" -> BlockedClient.End.AS_ERROR;
        default -> throw new RefusalException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
      };
    }
    args.expectEnd();
    for (ClientConnection each : connections.on(asking.session().table())) {
      if (each.id() == id && each.isWaiting()) {
        each.unblock(how);
        return Reply.ONE;
      }
    }
    return Reply.ZERO;
  }

  /** The push names no endpoint, whichever type is asked for: clients reconnect to the address that they know. */
  private static Reply maintenanceNotifications(ClientConnection connection, Request request, Args args) {
    Reply reply = onOrOff(args);
    if (args.hasNext() && (args.remaining() != 2 || !args.takeUpper().equals("MOVING-ENDPOINT-TYPE"))) {
      return Reply.SYNTAX_ERROR;
    }
    boolean on = request.argIs(2, "ON");
    if (on && connection.session().protocol() != 3) {
      return Reply.error("ERR maintenance notifications need RESP3");
    }
    ClientDrain.setNotified(connection, on);
    return reply;
  }

  private static long redirect(@Nullable TrackedConnection tracked) {
    return tracked == null ? -1 : tracked.options().redirect();
  }

  private static Reply trackingInfo(@Nullable TrackedConnection tracked) {
    List<String> flags = tracked == null ? List.of("off") : tracked.flags();
    List<Bytes> prefixes = tracked == null ? List.of() : tracked.options().prefixes();
    return Reply.map(Reply.bulk("flags"), Reply.set(flags.stream().map(Reply::bulk).toList()),
        Reply.bulk("redirect"), Reply.of(redirect(tracked)),
        Reply.bulk("prefixes"),
        Reply.array(prefixes.stream().map(prefix -> Reply.bulk(prefix.array())).toList()));
  }

  private static Reply setInfo(Session session, Args args) {
    String attribute = args.takeText();
    boolean isName = attribute.equalsIgnoreCase("lib-name");
    if (!isName && !attribute.equalsIgnoreCase("lib-ver")) {
      return Reply.error("ERR Unrecognized option '" + attribute + "'");
    }
    String value = args.takeText();
    if (value.length() > MAX_INFO_BYTES) {
      return Reply.error("ERR " + attribute + " cannot be longer than " + MAX_INFO_BYTES + " bytes");
    }
    if (value.chars().anyMatch(letter -> letter < '!' || letter > '~')) {
      return Reply.error("ERR " + attribute + " cannot contain spaces, newlines or special characters.");
    }
    if (isName) {
      session.libraryName(value);
    } else {
      session.libraryVersion(value);
    }
    return Reply.OK;
  }

  /** Neither clients nor keys are evicted, so NO-EVICT and NO-TOUCH change no behaviour. */
  private static Reply onOrOff(Args args) {
    return switch (args.takeUpper()) {
      case "ON", "OFF" -> Reply.OK;
      default -> throw new RefusalException(Reply.SYNTAX_ERROR);
    };
  }

  private static Reply reply(Session session, Args args) {
    switch (args.takeUpper()) {
      case "ON" -> session.replies(Session.Replies.ON);
      case "OFF" -> session.replies(Session.Replies.OFF);
      case "SKIP" -> session.skipNextReply();
      default -> throw new RefusalException(Reply.SYNTAX_ERROR);
    }
    return Reply.OK;
  }

  private Reply pause(Session session, Args args) {
    Reply.Err notATimeout = Reply.error("ERR timeout is not an integer or out of range");
    long forMs = args.takeLong(notATimeout);
    boolean writesOnly = false;
    if (args.hasNext()) {
      switch (args.takeUpper()) {
        case "WRITE" -> writesOnly = true;
        case "ALL" -> writesOnly = false;
        default -> throw new RefusalException("ERR CLIENT PAUSE mode must be WRITE or ALL");
      }
    }
    args.expectEnd();
    if (forMs < 0) {
      throw new RefusalException("ERR timeout is negative");
    }
    if (forMs > Long.MAX_VALUE / 2_000_000) {
      throw new RefusalException(notATimeout);
    }
    pauses.pause(session.table(), forMs, writesOnly);
    return Reply.OK;
  }

  private Reply list(ClientConnection connection, Args args) {
    Predicate<ClientConnection> shown = any -> true;
    if (args.hasNext()) {
      String option = args.takeUpper();
      if (option.equals("TYPE") && args.remaining() == 1) {
        shown = ofType(args);
      } else if (option.equals("ID") && args.hasNext()) {
        shown = ids(args);
      } else {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    StringBuilder lines = new StringBuilder();
    connections.on(connection.session().table()).stream().filter(shown)
        .forEach(each -> lines.append(line(each)));
    return Reply.verbatim("txt", lines.toString());
  }

  /** Every client is a normal one or a subscriber. */
  private static Predicate<ClientConnection> ofType(Args args) {
    String type = args.takeText();
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "normal" -> each -> !each.session().isSubscriber();
      case "pubsub" -> each -> each.session().isSubscriber();
      case "replica", "slave", "master" -> any -> false;
      default -> throw new RefusalException("ERR Unknown client type '" + type + "'");
    };
  }

  private static Predicate<ClientConnection> ids(Args args) {
    Set<Long> ids = new HashSet<>();
    while (args.hasNext()) {
      ids.add(args.takeLong(Reply.error("ERR Invalid client ID")));
    }
    return each -> ids.contains(each.id());
  }

  private Reply killAddress(ClientConnection connection, Args args) {
    String address = args.takeText();
    boolean found = kill(connection, each -> each.address().equals(address), false) > 0;
    return found ? Reply.OK : NO_SUCH_CLIENT;
  }

  private Reply killMatching(ClientConnection connection, Args args) {
    Predicate<ClientConnection> victims = any -> true;
    boolean skipMe = true;
    while (args.hasNext()) {
      if (args.remaining() % 2 != 0) {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
      switch (args.takeUpper()) {
        case "ID" -> {
          long id = args.takeLong(1, Long.MAX_VALUE, BAD_ID);
          victims = victims.and(each -> each.id() == id);
        }
        case "MAXAGE" -> victims = victims.and(olderThan(args));
        case "ADDR" -> {
          String address = args.takeText();
          victims = victims.and(each -> each.address().equals(address));
        }
        case "LADDR" -> {
          String address = args.takeText();
          victims = victims.and(each -> Addresses.text(each.channel().localAddress()).equals(address));
        }
        case "TYPE" -> victims = victims.and(ofType(args));
        case "USER" -> {
          String user = args.takeText();
          victims = victims.and(each -> isUser(each.session(), user));
        }
        case "SKIPME" -> skipMe = switch (args.takeUpper()) {
          case "YES" -> true;
          case "NO" -> false;
          default -> throw new RefusalException(Reply.SYNTAX_ERROR);
        };
        default -> throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    return Reply.of(kill(connection, victims, skipMe));
  }

  private Predicate<ClientConnection> olderThan(Args args) {
    long maxAge = args.takeLong(Reply.error("ERR maxage is not an integer or out of range"));
    if (maxAge <= 0) {
      throw new RefusalException("ERR maxage should be greater than 0");
    }
    long now = nanoTime.getAsLong();
    return each -> seconds(now - each.connectedAtNanos()) >= maxAge;
  }

  /** Who kills itself still gets its answer. */
  private int kill(ClientConnection killer, Predicate<ClientConnection> victims, boolean skipMe) {
    int killed = 0;
    for (ClientConnection each : connections.on(killer.session().table())) {
      if (!victims.test(each) || each == killer && skipMe) {
        continue;
      }
      killed++;
      if (each == killer) {
        each.finishIf(_ -> true);
      } else {
        each.cut();
      }
    }
    return killed;
  }

  /** One line as of Redis 7.4; what has no meaning here is shown as Redis shows none of it. */
  public String line(ClientConnection each) {
    Session session = each.session();
    long now = nanoTime.getAsLong();
    WatchedKeys watched = session.watched();
    return "id=" + each.id() + " addr=" + each.address() + " laddr="
        + Addresses.text(each.channel().localAddress()) + " fd=-1 name="
        + session.name() + " age=" + seconds(now - each.connectedAtNanos()) + " idle="
        + seconds(now - each.lastActiveNanos()) + " flags=" + flags(each) + " db=" + session.database()
        + " sub="
        + session.channels().size(ChannelKind.CHANNEL) + " psub="
        + session.channels().size(ChannelKind.PATTERN)
        + " ssub=" + session.channels().size(ChannelKind.SHARD) + " multi=" + session.queued() + " watch="
        + (watched == null ? 0 : watched.size()) + " qbuf=" + each.inputBytes()
        + " qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0"
        + " rbp=0 obl=0 oll=0 omem=" + each.outputBytes() + " tot-mem="
        + (each.inputBytes() + each.outputBytes())
        + " events=r cmd=" + each.session().lastCommand() + " user=" + user(session) + " redir="
        + redirect(TrackedConnection.of(each)) + " resp=" + session.protocol() + " lib-name="
        + session.libraryName()
        + " lib-ver=" + session.libraryVersion() + "\n";
  }

  /** The table's own password has the table's name, and {@code default}. */
  private boolean isUser(Session session, String name) {
    return name.equals(user(session)) || session.user() == null && name.equals(TableUsers.DEFAULT);
  }

  private String user(Session session) {
    String user = session.user();
    return user == null ? names.name(session) : user;
  }

  private static String flags(ClientConnection each) {
    Session session = each.session();
    TrackedConnection tracked = TrackedConnection.of(each);
    String flags = (session.isMonitor() ? "O" : "") + (session.isSubscriber() ? "P" : "")
        + (session.queued() < 0 ? "" : "x")
        + (each.isWaiting() ? "b" : "") + (tracked == null ? "" : "t")
        + (tracked != null && tracked.options().has(TrackingOptions.Option.BCAST) ? "B" : "")
        + (session.noTouch() ? "T" : "");
    return flags.isEmpty() ? "N" : flags;
  }

  private static long seconds(long nanos) {
    return Math.max(0, nanos / 1_000_000_000L);
  }

  /** For bindings: CLIENT answers at once. */
  public void run(ClientConnection connection, Request request, PendingReply reply) {
    @Nullable SubCommand subCommand = request.subCommand();
    if (subCommand == null) {
      throw new IllegalStateException("the dispatcher lets only known sub-commands through");
    }
    if (subCommand == SubCommand.CLIENT_TRACKING) {
      observers.track(connection, request, reply);
      return;
    }
    Reply answer = run(connection, subCommand, request);
    if (subCommand == SubCommand.CLIENT_REPLY) {
      reply.silent(!connection.session().sendsReplies());
    }
    reply.complete(answer);
  }
}
