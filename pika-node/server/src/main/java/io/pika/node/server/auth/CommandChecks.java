package io.pika.node.server.auth;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.node.acl.Denial;
import io.pika.node.acl.SortRights;
import io.pika.node.acl.User;
import io.pika.node.acl.UserReplies;
import io.pika.node.gateway.ClientGate;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.protocol.Support;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What stands between a request and its command, in this order, which is part of the meaning: the command is known,
 * has the right number of arguments, the session may use its table, a transaction may hold it, the session's user may
 * run it on these keys and channels, a subscriber may send it, the command is served, SORT may read what its patterns
 * name. What a script calls is judged where it runs, see {@link io.pika.node.command.script.UserScript}. All but the last two are processCommand of Redis 7.0, word for word.
 */
public final class CommandChecks {
  private static final int QUOTED_BYTES = 128;
  private static final Reply.Err NOT_IN_TRANSACTION = Reply
      .error("ERR Command not allowed inside a transaction");
  /** In RESP2. */
  private static final Set<Command> OF_SUBSCRIBERS = EnumSet.of(Command.SUBSCRIBE, Command.UNSUBSCRIBE,
      Command.PSUBSCRIBE, Command.PUNSUBSCRIBE, Command.SSUBSCRIBE, Command.SUNSUBSCRIBE, Command.PING,
      Command.QUIT, Command.RESET);

  /** What clients send between AUTH and SELECT. None of it reveals anything about a table. */
  private static final Set<String> HANDSHAKE = Set.of("info", "client|setname", "client|getname",
      "client|setinfo");

  private static final Set<SubCommand> OF_THE_SERVER = EnumSet.of(SubCommand.ACL_SETUSER,
      SubCommand.ACL_DELUSER,
      SubCommand.FUNCTION_LOAD, SubCommand.FUNCTION_DELETE, SubCommand.FUNCTION_FLUSH,
      SubCommand.FUNCTION_RESTORE, SubCommand.SCRIPT_FLUSH,
      SubCommand.CLIENT_KILL);
  private static final Reply.Err ONE_DATABASE = Reply
      .error(
          "NOPERM this command applies to all of the tenant's databases; log in with the tenant's password or as an ACL user");

  private final TableAccess access;
  private final TableUsers users;
  private final Denials denials;
  private final ClientGate gate;
  private final Databases databases;
  private final PastAccess past;

  /** Is told what was refused to users. */
  public interface Denials {
    void denied(Session session, Request request, Denial denial);
  }

  public CommandChecks(TableAccess access, TableUsers users, Denials denials, ClientGate gate,
      Databases databases, PastAccess past) {
    this.past = past;
    this.access = access;
    this.users = users;
    this.denials = denials;
    this.gate = gate;
    this.databases = databases;
  }

  public boolean admits(Session session) {
    return access.refusal(session) == null;
  }

  /** The session's table, if nothing but an ACL rule would refuse or queue a command on one key; else null. */
  public @Nullable Table tableIfUnchecked(Session session) {
    boolean isPlain = session.queue() == null && !session.isSubscriber() && session.past() == null;
    Table table = isPlain && gate.isOpen() && admits(session) ? access.find(session.table()) : null;
    return table == null || session.hasLost(table) ? null : table;
  }

  /** The session's current ACL rules. What they do not admit goes to {@link #refusal}, which decides and logs. */
  public StreakRequests.Filter fastPathFilter(Session session) {
    User user = users.of(session);
    return user == null || user.mayDoEverything() ? StreakRequests.Filter.ALL : user::surelyPermits;
  }

  /** The same for a parsed request. */
  public boolean surelyPermits(Session session, Request request) {
    if (request.command() instanceof Command command && command.spec().group().isModule()
        && served(command.spec()) != null) {
      return false;
    }
    User user = users.of(session);
    return user == null || (user.surelyPermits(request) && SortRights.refusal(user, request) == null);
  }

  /** Why the request is not carried out; null when nothing is against it. A hot path. */
  public Reply.@Nullable Err refusal(Session session, Request request) {
    Command command = request.command();
    SubCommand subCommand = request.subCommand();
    Reply.Err refusal = known(request, command, subCommand);
    if (refusal != null || command == null) {
      return refusal;
    }
    CommandSpec row = subCommand == null ? command.spec() : subCommand.spec();
    refusal = arity(request, row);
    // A compute node knows no table to log in to, but still answers PING and names a gateway.
    refusal = refusal == null ? gate.refusal(command) : refusal;
    refusal = refusal == null && (command != Command.PING || gate.isOpen())
        ? admitted(session, command, row)
        : refusal;
    refusal = refusal == null ? allowedInTransaction(session, row) : refusal;
    refusal = refusal == null ? permitted(session, request) : refusal;
    refusal = refusal == null ? confined(session, request) : refusal;
    refusal = refusal == null ? subscriber(session, command, row) : refusal;
    refusal = refusal == null ? served(row) : refusal;
    refusal = refusal == null ? opened(session, request, command) : refusal;
    refusal = refusal == null ? past.refusal(session, command, row) : refusal;
    return refusal == null ? maySort(session, request) : refusal;
  }

  /** Whether a request that has passed the checks must be offered again, because its database or view is being created. */
  public boolean awaitsDatabase(Session session, Request request) {
    return (session.table() == Session.NO_TABLE && session.opensDatabases()
        && Databases.needsTable(session, request))
        || PastAccess.awaitsView(session, requireNonNull(request.command()));
  }

  private Reply.@Nullable Err opened(Session session, Request request, Command command) {
    if (session.table() != Session.NO_TABLE || !session.opensDatabases()
        || (needsNoLogin(command) && !Databases.needsTable(session, request))) {
      return null;
    }
    Reply.Err refusal = access.refusal(session);
    return refusal == null ? databases.open(session, request) : refusal;
  }

  private static boolean needsNoLogin(Command command) {
    return command == Command.SELECT || command.has(Flag.NO_AUTH);
  }

  private static Reply.@Nullable Err known(Request request, @Nullable Command command,
      @Nullable SubCommand subCommand) {
    if (command == null) {
      return unknownCommand(request);
    }
    if (subCommand == null && request.size() > 1 && !command.subCommands().isEmpty()) {
      ByteArrayOutputStream text = words("ERR unknown subcommand '");
      write(text, request.arg(1), QUOTED_BYTES);
      write(text, "'. Try " + command.redisName().toUpperCase(Locale.ROOT) + " HELP.");
      return Reply.error(text.toByteArray());
    }
    return null;
  }

  private static Reply.Err unknownCommand(Request request) {
    ByteArrayOutputStream quoted = new ByteArrayOutputStream();
    for (int i = 1; i < request.size() && quoted.size() < QUOTED_BYTES; i++) {
      int room = QUOTED_BYTES - quoted.size();
      quoted.write('\'');
      write(quoted, request.arg(i), room);
      write(quoted, "' ");
    }
    ByteArrayOutputStream text = words("ERR unknown command '");
    write(text, request.arg(0), QUOTED_BYTES);
    write(text, "', with args beginning with: ");
    text.writeBytes(quoted.toByteArray());
    return Reply.error(text.toByteArray());
  }

  /** Below feature level 4, the leader of a slot might ignore the type in KEYS. */
  private Reply.@Nullable Err arity(Request request, CommandSpec row) {
    boolean unknownType = request.command() == Command.KEYS && request.size() > 2
        && access.featureLevel() < FeatureLevel.LARGE_TABLES;
    return row.hasArity(request.size()) && !unknownType ? null : Reply.wrongArity(row.redisName());
  }

  private Reply.@Nullable Err admitted(Session session, Command command, CommandSpec row) {
    boolean always = needsNoLogin(command);
    boolean handshake = session.isUnproven() && session.queue() == null
        && HANDSHAKE.contains(row.redisName());
    return always || handshake ? null : access.refusal(session);
  }

  private static Reply.@Nullable Err allowedInTransaction(Session session, CommandSpec row) {
    return session.queue() != null && row.has(Flag.NO_MULTI) ? NOT_IN_TRANSACTION : null;
  }

  /** The password of one database must not create a user for all sixteen, or change what runs in them. */
  private static Reply.@Nullable Err confined(Session session, Request request) {
    return session.sharesServer() && !session.opensDatabases() && OF_THE_SERVER.contains(request.subCommand())
        ? ONE_DATABASE
        : null;
  }

  private Reply.@Nullable Err permitted(Session session, Request request) {
    Denial denial = denial(session, request);
    return denial == null ? null : UserReplies.refusal(denial, request);
  }

  /** Null when nothing is against it: always for who came with the table's own password. */
  private @Nullable Denial denial(Session session, Request request) {
    User user = users.of(session);
    Denial denial = user == null ? null : user.denial(request);
    if (denial != null) {
      denials.denied(session, request, denial);
    }
    return denial;
  }

  /** At EXEC, of a command that could be queued. */
  public Reply.@Nullable Err refusalAtExec(Session session, Request request) {
    Denial denial = denial(session, request);
    User user = users.of(session);
    if (denial == null && user != null) {
      return SortRights.refusal(user, request);
    }
    return denial == null ? null : UserReplies.refusalAtExec(denial);
  }

  /** SORT itself would say it, but its slot's leader does not know the user: of one that is queued, at EXEC. */
  private Reply.@Nullable Err maySort(Session session, Request request) {
    User user = session.queue() == null ? users.of(session) : null;
    return user == null ? null : SortRights.refusal(user, request);
  }

  private static Reply.@Nullable Err subscriber(Session session, Command command, CommandSpec row) {
    if (!session.isInSubscriberMode() || OF_SUBSCRIBERS.contains(command)) {
      return null;
    }
    return Reply.error("ERR Can't execute '" + row.redisName()
        + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
  }

  private Reply.@Nullable Err served(CommandSpec row) {
    Reply.Err tooEarly = row.refusalAt(access.featureLevel());
    if (tooEarly != null) {
      return tooEarly;
    }
    return row.support() == Support.REFUSED
        ? Reply.error("ERR '" + row.redisName() + "' is not served: " + row.note())
        : null;
  }

  private static ByteArrayOutputStream words(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(out, text);
    return out;
  }

  private static void write(ByteArrayOutputStream out, String text) {
    out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** As printf's %.*s: at most so many bytes, and none from a zero byte on. */
  private static void write(ByteArrayOutputStream out, byte[] text, int most) {
    int length = 0;
    while (length < text.length && length < most && text[length] != 0) {
      length++;
    }
    out.write(text, 0, length);
  }
}
