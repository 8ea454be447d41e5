package io.pika.node.server.session;

import io.pika.core.model.AttachmentSet;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.node.acl.User;
import io.pika.node.gateway.readrouting.ReadOrder;
import io.pika.node.gateway.region.RelayedClient;
import io.pika.node.notification.pubsub.OwnChannels;
import io.pika.node.notification.pubsub.Subscriber;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.SubCommand;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has said about itself: its table, how it proved that it may use it, its protocol and name. Read
 * and changed on the connection's event loop; what CLIENT LIST shows of it is volatile.
 */
public final class Session {
  /** The table that a new connection is on. */
  public static final int FIRST_TABLE = 0;
  /** The table of a session whose database is not open yet, or that has not logged in at a tenant's endpoint. */
  public static final int NO_TABLE = -1;

  /** What CLIENT LIST shows of a session outside MULTI. */
  private static final int NOT_QUEUEING = -1;

  /** A table by its number, which stays when it is restored in place. */
  public record Named(int tenant, int database) {}

  /** The moment that PKASOF has chosen, and the table id of its view. */
  public record Past(long atMs, int view) {}

  /** What happens to the replies of coming commands (CLIENT REPLY). */
  public enum Replies {
    ON, OFF,
    /** Off for one command. */
    SKIP_ONE
  }

  private final boolean loopback;
  private volatile boolean relayed;
  /** The manager has authorized its user. */
  private boolean trusted;
  private @Nullable InetSocketAddress address;
  /** Also read by other threads, who may see an older one. */
  private String lastCommand = "NULL";
  /** The TLS server name, if it is a tenant's. */
  private @Nullable String serverName;
  private volatile int table = FIRST_TABLE;
  private volatile int tenant;
  /** The table's number within its tenant. */
  private volatile int database;
  /** The tenant's password hash that the login matched; null for a login to one table. */
  private @Nullable String ownerHash;
  /** The last version of the tenant that admitted this session. */
  private @Nullable Tenant admittedBy;
  private volatile int protocol = 2;
  private volatile String name = "";
  /** The table's password hash that this session's password fitted; a change of the table's ends it. */
  private @Nullable String provenHash;
  /** The table's user that it is; null: it came with the table's own password, or without any. */
  private volatile @Nullable String user;
  /** What its user may do, as of a set of users; see {@code TableUsers.of}. */
  private @Nullable User judge;
  private @Nullable AttachmentSet judgedBy;
  /** Whose password is kept; null: a table's own. */
  private @Nullable String keptUser;
  private Supplier<String> clientInfo = () -> "";
  /** The password of the last AUTH, for the next SELECT. */
  private byte @Nullable [] keptPassword;
  /** An AUTH that did not fit: only login and handshake commands run until one fits. */
  private boolean unproven;
  private Replies replies = Replies.ON;
  private boolean readsCopies;
  /** Null in the present. */
  private @Nullable Past past;
  /** Set by PKCONSISTENCY; null: the table decides. */
  private @Nullable ReadConsistency readConsistency;
  /** Null until the first read that a replica could run. */
  private @Nullable ReadOrder readOrder;
  /** The table that the login named, which SELECT 0 then means. */
  private volatile @Nullable Named databaseZero;
  /** See {@link Table#scope}. A shared database has it before it exists. */
  private volatile int scope = FIRST_TABLE;
  /** The partition version by which the requests under way were routed. */
  private int routedSlots;
  private final OwnChannels channels = new OwnChannels();
  /** Null: not between MULTI and EXEC. */
  private @Nullable TransactionQueue queue;
  private @Nullable WatchedKeys watched;
  private volatile int queued = NOT_QUEUEING;
  /** Ends CLIENT TRACKING; null while it is off. */
  private volatile @Nullable Runnable tracking;
  /** Ends MONITOR mode; null outside it. */
  private volatile @Nullable Runnable monitor;
  /** Set by CLIENT SETINFO and CLIENT NO-TOUCH, and only shown by CLIENT LIST. */
  private volatile String libraryName = "";
  private volatile String libraryVersion = "";
  private volatile boolean noTouch;

  /** @param loopback the client is on this machine: it may use tables without a password */
  public Session(boolean loopback) {
    this.loopback = loopback;
  }

  /** As when the connection was made; its name goes too. Its channels are left before, see {@link #unsubscribeAll}. */
  public void reset() {
    databaseZero = null;
    table = serverName == null ? FIRST_TABLE : NO_TABLE;
    scope = table;
    tenant = Tenant.DEFAULT_ID;
    database = 0;
    ownerHash = null;
    protocol = 2;
    name = "";
    provenHash = null;
    user = null;
    keptPassword = null;
    keptUser = null;
    unproven = false;
    replies = Replies.ON;
    readsCopies = false;
    readConsistency = null;
    past = null;
    noTouch = false;
    stopTracking();
    endTransaction();
  }

  public boolean isTracking() { return tracking != null; }

  /** @param stop ends the tracking; null when it has ended */
  public void tracking(@Nullable Runnable stop) {
    tracking = stop;
  }

  public void stopTracking() {
    Runnable stop = tracking;
    if (stop != null) {
      stop.run();
    }
  }

  /** Leaves all channels and MONITOR mode without sending a reply. */
  public void unsubscribeAll(Subscriptions subscriptions, Subscriber connection) {
    stopMonitor();
    if (isSubscriber()) {
      subscriptions.unsubscribeAll(scope, connection, channels);
    }
  }

  public void monitor(Runnable stop) {
    monitor = stop;
  }

  public void stopMonitor() {
    Runnable stop = monitor;
    if (stop != null) {
      monitor = null;
      stop.run();
    }
  }

  public boolean isMonitor() { return monitor != null; }

  /** Whether it is sent data of its table without asking. */
  public boolean listens() {
    return isSubscriber() || isMonitor() || tracking != null;
  }

  /** Whether it is content with what there was a moment ago (READONLY). */
  public boolean readsCopies() {
    // A follower may still have the old value after its invalidation was sent.
    return readsCopies && tracking == null && readConsistency == null;
  }

  public void readsCopies(boolean content) {
    readsCopies = content;
  }

  public @Nullable ReadConsistency readConsistency() {
    return readConsistency;
  }

  public void readConsistency(@Nullable ReadConsistency level) {
    readConsistency = level;
  }

  public @Nullable ReadOrder readOrder() {
    return readOrder;
  }

  public void readOrder(ReadOrder order) {
    readOrder = order;
  }

  public @Nullable Named databaseZero() {
    return databaseZero;
  }

  public void databaseZero(@Nullable Named named) {
    databaseZero = named;
  }

  public int scope() {
    return scope;
  }

  /** Where its users, functions and settings are attached. */
  public int holder() {
    return sharesServer() ? scope : table;
  }

  /** Whether it is on one of a tenant's shared databases. */
  public boolean sharesServer() {
    return Tenant.isServerScope(scope);
  }

  /** Whether its login is valid for all numbered databases, including those that do not exist yet. */
  public boolean opensDatabases() {
    return ownerHash != null || (user != null && sharesServer());
  }

  /** Whether the table, which has the session's id, has taken another identity. A hot path. */
  public boolean hasLost(Table current) {
    return current.database() != database || current.scope() != scope;
  }

  public int routedSlots() {
    return routedSlots;
  }

  public void routesBy(int slots) {
    routedSlots = slots;
  }

  public @Nullable TransactionQueue queue() {
    return queue;
  }

  public void queue(TransactionQueue begun) {
    queue = begun;
    queueChanged();
  }

  public void queueChanged() {
    queued = queue == null ? NOT_QUEUEING : queue.size();
  }

  /** Commands that wait for EXEC; -1: not in a transaction. */
  public int queued() {
    return queued;
  }

  public @Nullable WatchedKeys watched() {
    return watched;
  }

  /** @param keys null: none are watched any more */
  public void watched(@Nullable WatchedKeys keys) {
    watched = keys;
  }

  /** No commands wait for EXEC, and nothing is watched. */
  public void endTransaction() {
    queue = null;
    watched = null;
    queueChanged();
  }

  /** Bytes of commands that wait for EXEC and of watched keys. */
  public long transactionBytes() {
    return (queue == null ? 0 : queue.bytes()) + (watched == null ? 0 : watched.bytes());
  }

  /** The session is on a table whose password fitted. */
  public void enter(int newTable, @Nullable String passwordHash) {
    table = newTable;
    scope = newTable;
    provenHash = passwordHash;
    ownerHash = null;
    user = null;
    unproven = false;
  }

  /** The session has the tenant's password, which opens all its tables. */
  public void enterAsOwner(Tenant owner, int newDatabase, @Nullable Table newTable) {
    enter(NO_TABLE, null);
    select(owner, newDatabase, newTable);
    ownerHash = owner.passwordHash();
    keptPassword = null;
    keptUser = null;
  }

  /** Changes the table and keeps the credentials. */
  public void select(Table selected) {
    table = selected.id();
    scope = selected.scope();
    locate(selected.tenant(), selected.database());
  }

  /** The same for a numbered database that may not be open yet. */
  public void select(Tenant owner, int newDatabase, @Nullable Table selected) {
    table = selected == null ? NO_TABLE : selected.id();
    scope = scopeOf(owner, selected);
    locate(owner.id(), newDatabase);
  }

  /** The scope of a table, or else of a numbered database that is not open yet. */
  public static int scopeOf(Tenant owner, @Nullable Table table) {
    if (table != null) {
      return table.scope();
    }
    return owner.sharedDatabases() ? Tenant.serverScope(owner.id()) : NO_TABLE;
  }

  private void locate(int newTenant, int newDatabase) {
    if (tenant != newTenant) {
      stopTracking();
    }
    tenant = newTenant;
    database = newDatabase;
  }

  public int tenant() {
    return tenant;
  }

  public int database() {
    return database;
  }

  public @Nullable String ownerHash() {
    return ownerHash;
  }

  /** Whether FLUSHALL and INFO cover all numbered databases. A login that names a table stays within it. */
  public boolean spansDatabases() {
    return opensDatabases() && databaseZero == null && database < Tenant.DATABASES;
  }

  /** Scans the allow list only when the tenant has changed. A hot path. */
  @SuppressWarnings("ReferenceEquality") // Each change makes a new object.
  public boolean isAllowedBy(Tenant current) {
    if (admittedBy != current && address != null && Cidr.allows(current.allowList(), address.getAddress())) {
      admittedBy = current;
    }
    return admittedBy == current;
  }

  public void address(InetSocketAddress remote) {
    address = remote;
  }

  /** Takes over what another region's gateway knows of the client. Called before the first command. */
  public void relayedFor(RelayedClient client) {
    serverName = client.serverName().isEmpty() ? null : client.serverName();
    reset();
    address = client.address();
    protocol = client.protocol();
    name = client.name();
    libraryName = client.libraryName();
    libraryVersion = client.libraryVersion();
    relayed = true;
  }

  public boolean isRelayed() { return relayed; }

  public @Nullable InetSocketAddress address() {
    return address;
  }

  /** Confines the session to the tenant that the first label names. Called before the first command. */
  public void serverName(String host) {
    serverName = host;
    table = NO_TABLE;
    scope = NO_TABLE;
  }

  public @Nullable String serverName() {
    return serverName;
  }

  /** The name of the tenant that the client has connected to, which need not exist; null if it named none. */
  public @Nullable String endpoint() {
    return serverName == null ? null : serverName.substring(0, serverName.indexOf('.'));
  }

  /** The session is a user of a table. */
  public void enterAs(int newTable, String newUser) {
    table = newTable;
    provenHash = null;
    user = newUser;
    ownerHash = null;
    unproven = false;
    judge(null, null);
  }

  /**
   * A password that fitted, or may fit the table of the next SELECT.
   *
   * @param ofUser null: it is a table's own
   */
  public void keep(byte[] password, @Nullable String ofUser) {
    keptPassword = password;
    keptUser = ofUser;
  }

  public @Nullable String keptUser() {
    return keptUser;
  }

  public @Nullable String user() {
    return user;
  }

  public void judge(@Nullable AttachmentSet by, @Nullable User now) {
    judgedBy = by;
    judge = now;
  }

  public @Nullable AttachmentSet judgedBy() {
    return judgedBy;
  }

  public @Nullable User judge() {
    return judge;
  }

  /** @param line what CLIENT INFO says of the connection */
  public void describedBy(Supplier<String> line) {
    clientInfo = line;
  }

  public String clientInfo() {
    return clientInfo.get();
  }

  /** The kept password did not fit the table that the session is on. */
  public void lock() {
    ownerHash = null;
    provenHash = null;
    user = null;
    unproven = true;
  }

  public boolean isUnproven() { return unproven; }

  public void trust() {
    trusted = true;
  }

  public boolean isTrusted() { return trusted; }

  public boolean isLoopback() { return loopback && !relayed; }

  public byte @Nullable [] keptPassword() {
    return keptPassword;
  }

  public @Nullable String provenHash() {
    return provenHash;
  }

  /** What it is subscribed to, in its table. */
  public OwnChannels channels() {
    return channels;
  }

  public boolean isSubscriber() { return !channels.isEmpty(); }

  /** In RESP2 a message looks like a reply, so a subscriber sends hardly any commands. */
  public boolean isInSubscriberMode() {
    return protocol == 2 && isSubscriber();
  }

  public int table() {
    return table;
  }

  /** Where its commands on keys go. Logins, quotas and statistics stay with {@link #table}. */
  public int routedTable() {
    return past == null ? table : past.view;
  }

  public @Nullable Past past() {
    return past;
  }

  public void past(@Nullable Past moment) {
    past = moment;
  }

  public int protocol() {
    return protocol;
  }

  public void protocol(int version) {
    protocol = version;
  }

  public String name() {
    return name;
  }

  public void name(String newName) {
    name = newName;
  }

  public String libraryName() {
    return libraryName;
  }

  public void libraryName(String value) {
    libraryName = value;
  }

  public String libraryVersion() {
    return libraryVersion;
  }

  public void libraryVersion(String value) {
    libraryVersion = value;
  }

  public boolean noTouch() {
    return noTouch;
  }

  public void noTouch(boolean value) {
    noTouch = value;
  }

  public void replies(Replies next) {
    replies = next;
  }

  public boolean sendsReplies() {
    return replies == Replies.ON;
  }

  /** As in Redis, nothing changes while replies are off. */
  public void skipNextReply() {
    if (replies == Replies.ON) {
      replies = Replies.SKIP_ONE;
    }
  }

  /** Whether the reply of the command that is read now is sent; counts a SKIP as used. */
  public boolean takesReply() {
    if (replies == Replies.SKIP_ONE) {
      replies = Replies.ON;
      return false;
    }
    return replies == Replies.ON;
  }

  /** A command is about to run: what CLIENT LIST shows as the last one. */
  public void ran(Command command, @Nullable SubCommand subCommand) {
    lastCommand = subCommand == null ? command.redisName() : subCommand.redisName();
  }

  public String lastCommand() {
    return lastCommand;
  }
}
