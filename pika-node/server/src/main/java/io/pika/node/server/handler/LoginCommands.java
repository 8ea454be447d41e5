package io.pika.node.server.handler;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.node.gateway.region.Translator;
import io.pika.node.server.auth.AclLog;
import io.pika.node.server.auth.LoginChecks;
import io.pika.node.server.auth.LoginNames;
import io.pika.node.server.auth.PasswordChecks;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Addresses;
import io.pika.node.server.session.ClientNames;
import io.pika.node.server.session.Session;
import io.pika.node.server.stats.Statistics;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.RedisVersion;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * AUTH, HELLO, SELECT and RESET: who a connection is and which table it is on. See docs/connecting.md. A table that
 * does not exist, one whose password was not given and one whose password is wrong are answered in the same words and
 * the same time.
 */
public final class LoginCommands {
  private static final Reply.Err WRONG_PASSWORD = Reply
      .error("WRONGPASS invalid username-password pair or user is disabled.");
  private static final String SELECT_HINT = ". Databases 0 to 15 belong to a tenant, whose name is the user"
      + " name: connect as redis://TENANT:PASSWORD@host/N. Any other table needs its own password. The"
      + " connection stays on its current table";
  private static final Reply.Err NO_TABLE = Reply
      .error("WRONGPASS the table does not exist, or the password given to AUTH is wrong for it"
          + SELECT_HINT);
  private static final Reply.Err NO_INDEX = Reply
      .error("ERR DB index is out of range, or its table needs a password" + SELECT_HINT);
  private static final Reply.Err RATIONED = Reply
      .error("WRONGPASS too many wrong passwords from your address; try again in a second");
  private static final Reply.Err BUSY = Reply.error("ERR too many logins at a time; try again in a second");
  private static final Reply.Err UNCONFIRMED = Reply
      .error("TRYAGAIN the login failed, but this node cannot confirm with the manager"
          + " that its passwords are current");
  private static final Reply.Err HELLO_NEEDS_AUTH = Reply
      .error("NOAUTH HELLO must be called with the client already"
          + " authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client"
          + " and select the RESP protocol version at the same time");

  private final TableAccess access;
  private final TableUsers users;
  private final LoginChecks checks;
  private final Statistics statistics;
  private final SessionMoves moves;
  private final LoginNames names;
  private final LongAdder throttled = new LongAdder();
  private final AclLog log;
  private final RegionLogins regions;

  public LoginCommands(TableAccess access, TableUsers users, LoginChecks checks, Statistics statistics,
      SessionMoves moves, AclLog log, RegionLogins regions) {
    this.regions = regions;
    this.access = access;
    this.users = users;
    this.log = log;
    this.checks = checks;
    this.statistics = statistics;
    this.moves = moves;
    this.names = new LoginNames(access, users);
  }

  private record Credentials(String user, byte[] password) {
    /** A {@link LoginToken} in place of the default user's password names the user. */
    static Credentials of(String user, byte[] password) {
      return Optional.of(password).filter(_ -> user.equals(TableUsers.DEFAULT)).flatMap(LoginToken::decode)
          .map(token -> new Credentials(token.user(), token.password().array()))
          .orElseGet(() -> new Credentials(user, password));
    }
  }

  public void auth(ClientConnection connection, Request request, PendingReply reply) {
    if (request.size() > 3) {
      throw new RefusalException(Reply.SYNTAX_ERROR);
    }
    Credentials given = request.size() == 2
        ? Credentials.of(TableUsers.DEFAULT, request.arg(1))
        : Credentials.of(request.text(1), request.arg(2));
    if (!regions.relay(connection, request, given.user, given.password, reply)) {
      login(connection, given, error -> reply.complete(error == null ? Reply.OK : error));
    }
  }

  /** @param done told on the connection's event loop, with an error or null */
  private void login(ClientConnection connection, Credentials given, Consumer<Reply.@Nullable Err> done) {
    Session session = connection.session();
    boolean namesNobody = given.user.equals(TableUsers.DEFAULT) && TableAccess.usesDefaultTenant(session);
    if (namesNobody && access.implicitTenant().isEmpty()) {
      loginToCurrentTable(connection, given.password, done);
      return;
    }
    loginTo(connection, namesNobody ? new Credentials(access.implicitTenant(), given.password) : given,
        error -> {
          // Some clients go on after a failed login. What they meant for a branch must not change the open databases.
          Tenant open = error == null ? null : access.openTenant(session);
          if (open != null && open.id() == session.tenant() && session.ownerHash() != null) {
            session.lock();
          }
          done.accept(error);
        });
  }

  /** Puts a new or reset connection on database 0 of the implicit tenant, if it needs no password for that. */
  public void enterWithoutLogin(ClientConnection connection) {
    Session session = connection.session();
    Tenant open = access.openTenant(session);
    if (open != null && session.serverName() == null && session.isAllowedBy(open)
        && connection.channel().pipeline().get(Translator.class) == null) {
      var _ = moves.enterTenant(connection, open, "0", null);
    }
  }

  /** A password alone: it fits the table that the connection is on, or is kept for the next SELECT. */
  private void loginToCurrentTable(ClientConnection connection, byte[] password,
      Consumer<Reply.@Nullable Err> done) {
    Session session = connection.session();
    Table table = access.find(session.table());
    if (table == null || table.isOpen()) {
      session.keep(password, null);
      session.lock();
      done.accept(null);
      return;
    }
    checks.checkBeforeSelect(
        attempt(connection, password,
            () -> List.of(names.tableUser(session, access.find(table.id()), table.name(), null))),
        counted(session, (verdict, principals, found) -> {
          if (verdict == PasswordChecks.Verdict.RATIONED || verdict == PasswordChecks.Verdict.BUSY) {
            done.accept(error(verdict));
            return;
          }
          session.keep(password, null);
          if (verdict == PasswordChecks.Verdict.FITS) {
            done.accept(moves.enter(connection,
                Objects.requireNonNull(((LoginNames.TableUser) principals.get(found)).table()), null));
          } else {
            session.lock();
            done.accept(null);
          }
        }));
  }

  private void loginTo(ClientConnection connection, Credentials given, Consumer<Reply.@Nullable Err> done) {
    Session session = connection.session();
    LoginChecks.Attempt attempt = attempt(connection, given.password,
        () -> names.resolve(session, given.user));
    LoginChecks.Answer conclude = (verdict, principals, found) -> {
      if (verdict == PasswordChecks.Verdict.FITS) {
        enterOnceKnown(connection, () -> enter(connection, principals.get(found), given), done);
      } else {
        done.accept(error(verdict));
      }
    };
    if (!LoginNames.mayPrecedeSelect(session, given.user)) {
      checks.check(attempt, counted(session, conclude));
      return;
    }
    checks.checkTentatively(attempt, (verdict, principals, found) -> {
      if (verdict == PasswordChecks.Verdict.REFUSED) {
        session.keep(given.password, given.user);
        session.lock();
        done.accept(null);
      } else {
        countThrottled(verdict);
        conclude.checked(verdict, principals, found);
      }
    });
  }

  /** A table that is missing may be one that this node has yet to learn of. */
  private void enterOnceKnown(ClientConnection connection, Supplier<Reply.@Nullable Err> enter,
      Consumer<Reply.@Nullable Err> done) {
    Reply.Err error = enter.get();
    if (SessionMoves.NO_NAME.equals(error) || SessionMoves.NO_INDEX.equals(error)) {
      checks.afterCatchUp(connection::onLoop, () -> done.accept(enter.get()));
    } else {
      done.accept(error);
    }
  }

  private Reply.@Nullable Err enter(ClientConnection connection, LoginNames.Principal principal,
      Credentials given) {
    return switch (principal) {
      case LoginNames.Owner owner ->
        enterAsOwner(connection, Objects.requireNonNull(owner.tenant()), owner.table());
      case LoginNames.ServerUser user -> enterServer(connection, user, given);
      case LoginNames.TableUser user ->
        enterTable(connection, Objects.requireNonNull(user.table()), user.user(), given);
    };
  }

  /** As in Redis, logging in again keeps the selected database. */
  private Reply.@Nullable Err enterAsOwner(ClientConnection connection, Tenant tenant,
      @Nullable String table) {
    Session session = connection.session();
    if (table != null) {
      Table named = access.find(tenant, table);
      if (named == null) {
        return SessionMoves.NO_NAME;
      }
      session.databaseZero(new Session.Named(tenant.id(), named.database()));
      return moves.enterTenant(connection, tenant, table, null);
    }
    boolean again = session.tenant() == tenant.id();
    if (!again) {
      session.databaseZero(null);
    }
    return moves.enterTenant(connection, tenant, Integer.toString(again ? session.database() : 0), null);
  }

  private Reply.@Nullable Err enterServer(ClientConnection connection, LoginNames.ServerUser login,
      Credentials given) {
    Session session = connection.session();
    Integer named = login.database();
    boolean again = session.scope() == Tenant.serverScope(login.tenant().id());
    if (named != null || !again) {
      session.databaseZero(named == null ? null : new Session.Named(login.tenant().id(), named));
    }
    session.keep(given.password, login.user());
    int database = Objects.requireNonNullElse(named, again ? session.database() : 0);
    return moves.enterTenant(connection, login.tenant(), Integer.toString(database), login.user());
  }

  private Reply.@Nullable Err enterTable(ClientConnection connection, Table table, @Nullable String user,
      Credentials given) {
    Session session = connection.session();
    session.keep(given.password, user);
    if (table.tenant() == Tenant.DEFAULT_ID) {
      session.databaseZero(table.isServerless() ? new Session.Named(table.tenant(), table.database()) : null);
    } else if (!given.user.equals(Objects.requireNonNullElse(user, TableUsers.DEFAULT))) {
      // The user name has named the table.
      session.databaseZero(new Session.Named(table.tenant(), table.database()));
    }
    return moves.enter(connection, table, user);
  }

  public void select(ClientConnection connection, Request request, PendingReply reply) {
    Consumer<Reply.@Nullable Err> done = error -> reply.complete(error == null ? Reply.OK : error);
    Session session = connection.session();
    String name = request.text(1);
    byte[] password = session.keptPassword();
    if (session.ownerHash() != null) {
      enterOnceKnown(connection, () -> selectAsOwner(connection, access.selected(session, name), name), done);
      return;
    }
    if (selectAsServerUser(connection, name, done) || selectWithoutPassword(connection, name, done)) {
      return;
    }
    if (password == null) {
      Reply.Err missing = Numbers.isLong(request.arg(1)) ? NO_INDEX : NO_TABLE;
      checks.afterCatchUp(connection::onLoop, () -> {
        if (!selectWithoutPassword(connection, name, done)) {
          done.accept(missing);
        }
      });
      return;
    }
    checks.check(attempt(connection, password, () -> List.of(names.selected(session, name))),
        counted(session, (verdict, principals, _) -> {
          LoginNames.TableUser user = (LoginNames.TableUser) principals.getFirst();
          done.accept(switch (verdict) {
            case FITS -> moves.enter(connection, Objects.requireNonNull(user.table()), user.user());
            case REFUSED -> NO_TABLE;
            case RATIONED, BUSY, UNCONFIRMED -> error(verdict);
          });
        }));
  }

  /** Returns false, without an answer, unless a user of shared databases selects one of them. */
  private boolean selectAsServerUser(ClientConnection connection, String name,
      Consumer<Reply.@Nullable Err> done) {
    Session session = connection.session();
    Tenant tenant = access.tenant(session);
    if (tenant == null || !session.opensDatabases() || access.tenantRefusal(session) != null
        || users.isGone(session)) {
      return false;
    }
    Table table = access.selected(session, name);
    Session.Named zero = name.equals("0") ? session.databaseZero() : null;
    if (table == null ? !name.matches("-?\\d+") : !table.tenancy().sharesServer()) {
      return false;
    }
    done.accept(moves.enterTenant(connection, tenant, zero == null ? name : Integer.toString(zero.database()),
        session.user()));
    return true;
  }

  /** Returns false, without an answer, if the table is missing or needs a password. */
  private boolean selectWithoutPassword(ClientConnection connection, String name,
      Consumer<Reply.@Nullable Err> done) {
    Session session = connection.session();
    Table table = access.selected(session, name);
    if (table != null && isProvenFor(session, table)) {
      done.accept(null);
      return true;
    }
    if (table != null && table.isOpen() && access.servesOpenTables(session)) {
      done.accept(moves.enter(connection, table, null));
      return true;
    }
    return false;
  }

  private Reply.@Nullable Err selectAsOwner(ClientConnection connection, @Nullable Table table, String name) {
    Session session = connection.session();
    // Read before the check, so that the session cannot adopt a newer password.
    Tenant tenant = access.tenant(session);
    Reply.Err refusal = access.tenantRefusal(session);
    if (refusal != null || tenant == null) {
      return Objects.requireNonNullElse(refusal, TableAccess.NO_AUTH);
    }
    if (table == null && name.equals("0") && session.databaseZero() != null) {
      return SessionMoves.NO_NAME;
    }
    return moves.enterTenant(connection, tenant, table == null ? name : Integer.toString(table.database()),
        null);
  }

  /** It is on that table already, and stays who it is. */
  private boolean isProvenFor(Session session, Table table) {
    if (table.id() != session.table() || session.isUnproven()) {
      return false;
    }
    return session.user() != null
        ? !users.isGone(session)
        : table.passwordHash().equals(session.provenHash());
  }

  private static Reply.Err error(PasswordChecks.Verdict verdict) {
    return switch (verdict) {
      case RATIONED -> RATIONED;
      case BUSY -> BUSY;
      case UNCONFIRMED -> UNCONFIRMED;
      case REFUSED, FITS -> WRONG_PASSWORD;
    };
  }

  private static LoginChecks.Attempt attempt(ClientConnection connection, byte[] password,
      Supplier<List<LoginNames.Principal>> principals) {
    return new LoginChecks.Attempt(principals, Bytes.of(password),
        Addresses.source(connection.session().address()), connection::onLoop);
  }

  /** Records a failure in the statistics and the ACL log. */
  private LoginChecks.Answer counted(Session session, LoginChecks.Answer then) {
    return (verdict, principals, found) -> {
      countThrottled(verdict);
      if (verdict != PasswordChecks.Verdict.FITS) {
        statistics.passwordsRefused.increment();
      }
      boolean wrong = verdict == PasswordChecks.Verdict.REFUSED
          || verdict == PasswordChecks.Verdict.UNCONFIRMED;
      for (LoginNames.Principal principal : principals) {
        if (wrong && principal instanceof LoginNames.TableUser user && user.table() != null) {
          log.loginRefused(session, user.table().tenant(), user.table().scope(),
              Objects.requireNonNullElse(user.user(), TableUsers.DEFAULT));
        } else if (wrong && principal instanceof LoginNames.ServerUser user) {
          log.loginRefused(session, user.tenant().id(), Tenant.serverScope(user.tenant().id()), user.user());
        }
      }
      then.checked(verdict, principals, found);
    };
  }

  private void countThrottled(PasswordChecks.Verdict verdict) {
    if (verdict == PasswordChecks.Verdict.RATIONED || verdict == PasswordChecks.Verdict.BUSY) {
      throttled.increment();
    }
  }

  /** ACL RESTTOKEN user password: checks the password, and returns the token that logs in to this table with it. */
  void restToken(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    Tenant tenant = access.tenant(session);
    Table table = access.find(session.table());
    if (tenant == null && table == null) {
      throw new RefusalException(NO_TABLE);
    }
    String user = request.text(2);
    boolean isDefault = user.equals(TableUsers.DEFAULT) || (tenant != null && user.equals(tenant.name()));
    LoginToken token = new LoginToken(LoginToken.userOf(tenant == null ? null : tenant.name(),
        isDefault ? null : user,
        tenant == null ? Objects.requireNonNull(table).name() : Integer.toString(session.database())),
        Bytes.of(request.arg(3)));
    checks.check(attempt(connection, token.password().array(), () -> names.resolve(session, token.user())),
        counted(session, (verdict, _, _) -> reply
            .complete(verdict == PasswordChecks.Verdict.FITS ? Reply.bulk(token.encode()) : error(verdict))));
  }

  /** Without a password, because the manager has authorized the user. FLUSHALL stays within the table. Returns null on success. */
  public Reply.@Nullable Err enterForManager(ClientConnection connection, int tableId) {
    Table table = access.find(tableId);
    if (table == null) {
      return Reply.error("TRYAGAIN the gateway does not know this table yet");
    }
    connection.session().trust();
    Tenant tenant = access.tenantOf(table);
    return tenant == null
        ? moves.enter(connection, table, null)
        : enterAsOwner(connection, tenant, Integer.toString(table.database()));
  }

  public long throttled() {
    return throttled.sum();
  }

  /** HELLO [protocol [AUTH user password] [SETNAME name]], as helloCommand of Redis 7.0. */
  public void hello(ClientConnection connection, Request request, PendingReply reply) {
    Args args = new Args(request, 1);
    int protocol = connection.session().protocol();
    if (args.hasNext()) {
      long asked = args.takeLong(Reply.error("ERR Protocol version is not an integer or out of range"));
      if (asked != 2 && asked != 3) {
        throw new RefusalException("NOPROTO unsupported protocol version");
      }
      protocol = (int) asked;
    }
    Credentials credentials = null;
    String name = null;
    while (args.hasNext()) {
      String option = args.takeText();
      if (option.equalsIgnoreCase("AUTH") && args.remaining() >= 2) {
        credentials = Credentials.of(args.takeText(), args.takeBytes());
      } else if (option.equalsIgnoreCase("SETNAME") && args.remaining() >= 1) {
        name = ClientNames.checked(args.takeBytes());
      } else {
        throw new RefusalException("ERR Syntax error in HELLO option '" + option + "'");
      }
    }
    Greeting greeting = new Greeting(protocol, name);
    if (credentials == null) {
      greet(connection, greeting, access.refusal(connection.session()) == TableAccess.NO_AUTH, reply);
      return;
    }
    if (regions.relay(connection, request, credentials.user, credentials.password, reply)) {
      return;
    }
    login(connection, credentials, error -> {
      if (error != null) {
        reply.complete(error);
      } else {
        greet(connection, greeting, false, reply);
      }
    });
  }

  private record Greeting(int protocol, @Nullable String name) {}

  private void greet(ClientConnection connection, Greeting greeting, boolean refused,
      PendingReply reply) {
    if (refused) {
      reply.complete(HELLO_NEEDS_AUTH);
      return;
    }
    Session session = connection.session();
    session.protocol(greeting.protocol);
    if (greeting.name != null) {
      session.name(greeting.name);
    }
    List<Reply> fields = new ArrayList<>();
    fields.addAll(List.of(Reply.bulk("server"), Reply.bulk("redis")));
    fields.addAll(List.of(Reply.bulk("version"), Reply.bulk(RedisVersion.at(access.featureLevel()).text())));
    fields.addAll(List.of(Reply.bulk("proto"), Reply.of(greeting.protocol)));
    fields.addAll(List.of(Reply.bulk("id"), Reply.of(connection.id())));
    fields.addAll(List.of(Reply.bulk("mode"), Reply.bulk("standalone")));
    fields.addAll(List.of(Reply.bulk("role"), Reply.bulk("master")));
    fields.addAll(List.of(Reply.bulk("modules"), BuiltInModules.reply(access.featureLevel())));
    reply.complete(Reply.map(fields));
  }

  public void reset(ClientConnection connection, Request request, PendingReply reply) {
    moves.reset(connection);
    enterWithoutLogin(connection);
    reply.complete(Reply.simple("RESET"));
  }
}
