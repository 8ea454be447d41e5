package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.Limits;
import io.pika.core.model.Table;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.core.tls.PemFiles;
import io.pika.core.tls.ServerIdentity;
import io.pika.core.topology.TopologyChange;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.connection.ClientTls;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tenant logins, numbered databases and connection limits, on one node whose manager is the test. */
@Timeout(120)
class TenantLoginTest {
  private static final int ACME = 1;
  private static final int GLOBEX = 2;
  private static final String HASH = ServedNode.hash("pw");

  private final List<Integer> created = new CopyOnWriteArrayList<>();
  private ServedNode node;
  private RespConnection client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO, "tenant-domain=pika.test", "slowlog-log-slower-than=0")
        .finalized();
    put(tenant(ACME, "acme", HASH, 0));
    put(tenant(GLOBEX, "globex", ServedNode.hash("other"), 0));
    node.put(table(ACME, "acme/shop", 16, ServedNode.hash("shop-pw"), 0),
        table(GLOBEX, "globex/db0", 0, "", 0));
    node.databases = this::create;
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private CompletableFuture<String> create(int tenant, int database) {
    return CompletableFuture.supplyAsync(() -> {
      created.add(database);
      synchronized (node.topology) {
        node.put(table(tenant, "acme/db" + database, database, "", 0));
      }
      return "";
    });
  }

  private static Tenant tenant(int id, String name, String hash, long connections, String... allowList) {
    return new Tenant(id, name, hash, Limits.of(Map.of("connections", connections)),
        Stream.of(allowList).map(Cidr::parse).toList());
  }

  private static Table table(int tenant, String name, int database, String hash, long connections) {
    return ServedNode.table(100 * tenant + database, name, 1, hash)
        .with(new Tenancy(tenant, database, Limits.of(Map.of("connections", connections))));
  }

  private void put(Tenant tenant) {
    synchronized (node.topology) {
      node.topology.apply(ServedNode.finalization(node.topology).withTenants(List.of(tenant), List.of()));
    }
  }

  /** Sends the commands as one pipeline. */
  private static List<String> all(RespConnection connection, String... lines) throws IOException {
    for (String line : lines) {
      connection.send(line.split(" ", -1));
    }
    connection.flush();
    List<String> replies = new ArrayList<>();
    while (replies.size() < lines.length) {
      RespValue reply = connection.read();
      replies.add(reply.isNull() || reply instanceof RespValue.Aggregate ? reply.toString() : reply.text());
    }
    return replies;
  }

  private static String last(RespConnection connection, String... lines) throws IOException {
    return all(connection, lines).getLast();
  }

  /** The node learns of a change only when it catches up with the manager. */
  private void lagBehind(Runnable change) {
    node.barrier = _ -> CompletableFuture.supplyAsync(() -> {
      change.run();
      return true;
    });
  }

  @Test
  void aPasswordWithoutItsTenantIsToldThatTheUserNameIsTheTenant() throws IOException {
    for (String login : List.of("AUTH pw", "AUTH default pw", "HELLO 3 AUTH default pw")) {
      assertThat(last(node.connect(), login, "GET k")).startsWith("NOAUTH")
          .contains("The user name is the tenant");
      assertThat(last(node.connect(), login, "SELECT 3")).startsWith("WRONGPASS")
          .contains("redis://TENANT:PASSWORD@host/N").doesNotContain("table create");
    }
  }

  private void restartWith(Path directory, String... assignments) throws Exception {
    node.close();
    node = new ServedNode(directory, FsyncMode.NO, assignments).finalized();
    put(tenant(ACME, "acme", HASH, 0));
    put(tenant(GLOBEX, "globex", ServedNode.hash("other"), 0));
    node.databases = this::create;
  }

  @Test
  void theImplicitTenantNeedsNoLoginUntilOneFails(@TempDir Path directory) throws Exception {
    restartWith(directory, "implicit-tenant=acme");
    assertThat(all(node.connect(), "SET k 0", "SELECT 3", "SET k 3", "RESET", "GET k")).containsExactly("OK",
        "OK", "OK",
        "RESET", "0");
    assertThat(last(node.connect(), "AUTH acme/expired pw2", "SET k 1")).startsWith("NOAUTH");
    assertThat(last(node.connect(), "AUTH globex other", "DBSIZE")).isEqualTo("0");
    assertThat(last(node.connect(), "AUTH wrong", "AUTH pw", "GET k")).isEqualTo("0");
    try (HttpSocket http = new HttpSocket(node.listenForHttp())) {
      assertThat(http.call("pw", "/get/k", "")).isEqualTo("200 {'result':'0'}");
      assertThat(http.call("wrong", "/get/k", "")).startsWith("401").contains("must name the user");
    }
    put(tenant(ACME, "acme", HASH, 0, "192.0.2.0/24"));
    assertThat(last(node.connect(), "EXISTS k")).as("on the table default").isEqualTo("0");
  }

  @Test
  void withRequirePasswordTheImplicitTenantNeedsOnlyItsPassword(@TempDir Path directory) throws Exception {
    restartWith(directory, "implicit-tenant=acme", "require-password=yes");
    assertThat(last(node.connect(), "SET k 0")).startsWith("NOAUTH");
    assertThat(last(node.connect(), "AUTH other")).startsWith("WRONGPASS");
    assertThat(all(node.connect(), "AUTH pw", "SELECT 3", "SET k 3")).containsOnly("OK");
    assertThat(last(node.connect(), "AUTH pw", "RESET", "GET k")).startsWith("NOAUTH");
  }

  @Test
  void aTenantsPasswordOpensNoTableOfAnotherTenant() throws IOException {
    assertThat(last(node.connect(), "AUTH acme/globex/db0 pw"))
        .isEqualTo("ERR this tenant has no such table");
    assertThat(all(client, "AUTH acme pw", "SELECT globex/db0")).containsExactly("OK",
        last(node.connect(), "AUTH acme pw", "SELECT globex/none"));
  }

  @Test
  void outsideItsTenantATableLooksAbsentEvenWithItsPassword() throws IOException {
    String absent = last(node.connect(), "AUTH shop-pw", "SELECT acme/none");
    assertThat(absent).isNotEqualTo("OK");
    for (String table : List.of("acme/shop", "globex/db0")) {
      assertThat(last(node.connect(), "AUTH shop-pw", "SELECT " + table))
          .isEqualTo(absent.replace("acme/none", table));
    }
  }

  @Test
  void aSessionFollowsItsNumberWhenTheReplacedTableIsAlreadyGone() throws IOException {
    assertThat(all(client, "AUTH acme pw", "SELECT shop", "SET k old")).containsOnly("OK");
    replaceShop(true);
    assertThat(all(client, "SET k new", "GET k")).containsExactly("OK", "new");
    assertThat(last(node.connect(), "AUTH acme pw", "SELECT shop", "GET k")).isEqualTo("new");
  }

  @Test
  void aSessionDoesNotFollowItsNumberToAnUnrelatedTable() throws IOException {
    assertThat(all(client, "AUTH acme pw", "SELECT shop", "SET k old")).containsOnly("OK");
    replaceShop(false);
    assertThat(last(client, "GET k")).contains("dropped");
  }

  /** One change removes the table and gives its name and number to another. */
  private void replaceShop(boolean inPlace) {
    Table old = table(ACME, "acme/shop", 16, "", 0);
    Table next = ServedNode.table(150, old.name(), 1, "")
        .with(old.tenancy().withIdentity(old.database(), inPlace ? old.id() : 0));
    node.topology.apply(new TopologyChange(node.topology.version() + 1, false, List.of(), List.of(next),
        List.of(), List.of(old.id())));
  }

  @Test
  void aLoginWaitsForATenantOrPasswordThatTheNodeHasYetToLearn() throws IOException {
    lagBehind(() -> put(tenant(3, "initech", HASH, 0)));
    assertThat(last(client, "AUTH initech pw", "CLIENT INFO")).contains(" user=initech ");
    lagBehind(() -> put(tenant(ACME, "acme", ServedNode.hash("new"), 0)));
    assertThat(last(node.connect(), "HELLO 2 AUTH acme new", "CLIENT INFO")).contains(" user=acme ");
    lagBehind(() -> node.put(table(ACME, "acme/shop", 16, ServedNode.hash("shop-new"), 0)));
    assertThat(all(node.connect(), "AUTH acme/shop shop-new", "SET k v")).containsOnly("OK");
  }

  @Test
  void aLoginOrSelectWaitsForATableThatTheNodeHasYetToLearn() throws IOException {
    lagBehind(() -> node.put(table(ACME, "acme/a", 17, "", 0)));
    assertThat(all(client, "AUTH acme/a pw", "SET k v")).containsOnly("OK");
    lagBehind(() -> node.put(table(ACME, "acme/b", 18, "", 0)));
    assertThat(all(client, "SELECT b", "SET k v")).containsOnly("OK");
    lagBehind(() -> node.put(table(ACME, "acme/c", 19, ServedNode.hash("c-pw"), 0)));
    assertThat(all(node.connect(), "AUTH acme/c c-pw", "SET k v")).containsOnly("OK");
    lagBehind(() -> node.put(ServedNode.table(7, "locked", 1, HASH)));
    assertThat(all(node.connect(), "AUTH pw", "SELECT locked", "SET k v")).containsOnly("OK");
    lagBehind(() -> node.put(ServedNode.table(8, "open", 1, "")));
    assertThat(all(node.connect(), "SELECT open", "SET k v")).containsOnly("OK");
  }

  @Test
  void failuresBeforeATenantExistedDoNotThrottleTheLoginThatWaitsForIt() throws IOException {
    String reply = "";
    while (!reply.contains("too many")) {
      reply = last(client, "AUTH initech pw");
    }
    lagBehind(() -> put(tenant(3, "initech", HASH, 0)));
    assertThat(last(client, "AUTH initech pw")).isEqualTo("OK");
  }

  @Test
  void everyFailedLoginWaitsAlikeAndNoSuccessfulOneDoes() throws IOException {
    AtomicInteger waits = new AtomicInteger();
    lagBehind(waits::incrementAndGet);
    assertThat(
        all(client, "AUTH acme wrong", "AUTH nobody wrong", "AUTH acme/shop wrong", "AUTH acme/no wrong"))
        .containsOnly("WRONGPASS invalid username-password pair or user is disabled.");
    assertThat(last(client, "AUTH acme pw")).isEqualTo("OK");
    assertThat(waits).hasValue(4);

    node.barrier = _ -> CompletableFuture.completedFuture(false);
    List<String> unconfirmed = all(node.connect(), "AUTH acme wrong", "AUTH nobody wrong");
    assertThat(unconfirmed).containsOnly(unconfirmed.getFirst()).first().asString().startsWith("TRYAGAIN");
    assertThat(last(node.connect(), "AUTH globex other")).isEqualTo("OK");
  }

  @Test
  void aPipelinedHandshakeCreatesOnlyTheDatabaseThatItUses() throws IOException {
    assertThat(all(client, "HELLO 3 AUTH acme pw", "CLIENT SETINFO lib-name x", "INFO", "COMMAND COUNT",
        "PING", "DBSIZE",
        "SELECT 3", "SET k v", "GET k")).endsWith("PONG", "0", "OK", "OK", "v");
    assertThat(last(client, "AUTH pw", "CLIENT INFO")).contains(" db=3 ", " user=acme ");
    assertThat(last(client, "CONFIG GET databases")).contains("\"16\"");
    assertThat(all(client, "SELECT 17", "SELECT -1", "SELECT 200"))
        .containsOnly("ERR DB index is out of range");
    assertThat(all(client, "RESET", "GET k")).containsExactly("RESET", "(nil)");
    assertThat(created).containsExactly(3);
  }

  @Test
  void flushallAndInfoCoverTheNumberedDatabasesOnly() throws IOException {
    assertThat(last(client, "AUTH acme pw", "SELECT shop", "SET k v", "SELECT 1", "SET k v", "SELECT 2",
        "MSET k v l v",
        "INFO keyspace")).contains("db1:keys=1,", "db2:keys=2,").doesNotContain("db16");
    assertThat(last(node.connect(), "AUTH acme/1 pw", "FLUSHALL", "SET k v", "SELECT 2", "DBSIZE"))
        .isEqualTo("2");
    assertThat(
        all(client, "FLUSHALL now", "FLUSHALL", "DBSIZE", "SELECT 1", "DBSIZE", "SELECT shop", "DBSIZE"))
        .containsExactly("ERR syntax error", "OK", "0", "OK", "0", "OK", "1");
  }

  @Test
  void aRefusedDatabaseFailsItsCommandsAndNoWriteGoesElsewhere() throws IOException {
    all(client, "AUTH acme pw", "SET k zero");
    node.databases = (_, _) -> CompletableFuture.completedFuture("over quota");
    assertThat(all(client, "SELECT 1", "SET k one")).containsExactly("OK",
        "ERR database 1 cannot be created: over quota");
    assertThat(last(client, "MULTI", "SET k one", "EXEC")).startsWith("EXECABORT");
    assertThat(last(client, "SELECT 0", "GET k")).isEqualTo("zero");
    node.databases = this::create;
    await().until(() -> last(client, "SELECT 1", "MULTI", "SET k one", "EXEC").equals("*[OK]"));
  }

  @Test
  void theCommandThatCreatesADatabaseIsBilled() throws IOException {
    assertThat(last(client, "AUTH acme pw", "SELECT 3", "SET k v", "PKCOST")).isEqualTo("2");
  }

  @Test
  void creationOutlastsAFailedCall() throws IOException {
    node.databases = (_, _) -> {
      node.databases = this::create;
      return CompletableFuture.failedFuture(new IOException("no leader"));
    };
    assertThat(last(client, "AUTH acme pw", "INCR n")).isEqualTo("1");
  }

  @Test
  void tablePasswordsAndUsersOpenOneTableAndCreateNothing() throws IOException {
    assertThat(
        all(client, "AUTH acme/shop shop-pw", "SELECT 0", "SET k v", "ACL SETUSER app on nopass ~* +@all"))
        .containsOnly("OK");
    assertThat(all(client, "SELECT 1", "SELECT default", "AUTH acme shop-pw"))
        .allMatch(reply -> reply.startsWith("WRONGPASS"));
    assertThat(all(node.connect(), "AUTH acme/app@shop x", "ACL WHOAMI", "GET k")).containsExactly("OK",
        "app", "v");
    assertThat(created).isEmpty();
  }

  @Test
  void theDefaultTenantKeepsItsLoginsAndReachesNoOtherTable() throws IOException {
    assertThat(all(client, "SELECT 200", "SELECT globex/db0"))
        .isEqualTo(all(client, "SELECT 900", "SELECT nobody/db0"));
    all(node.shopper(), "ACL SETUSER acme/app on nopass ~* +@all");
    assertThat(last(client, "AUTH acme/app@shop x", "CLIENT INFO")).contains(" db=5 ", " user=acme/app ");
  }

  @Test
  void aNewPasswordOrAllowListAppliesToOpenConnections() throws IOException {
    RespConnection subscriber = node.connect();
    all(subscriber, "AUTH acme pw", "SUBSCRIBE news");
    all(client, "AUTH acme pw", "SET k v");
    put(tenant(ACME, "acme", HASH, 0, "192.0.2.0/24"));
    assertThat(all(client, "GET k", "SELECT 1")).allMatch(reply -> reply.contains("allow list"));
    assertThat(subscriber.readToEnd()).isEmpty();
    assertThat(all(node.connect(), "AUTH acme pw", "AUTH acme/shop shop-pw"))
        .allMatch(reply -> reply.startsWith("WRONGPASS"));
    put(tenant(ACME, "acme", ServedNode.hash("new"), 0, "127.0.0.0/8"));
    assertThat(all(client, "GET k", "SELECT 1", "GET k")).allMatch(reply -> reply.startsWith("NOAUTH"));
    assertThat(last(client, "AUTH acme new", "GET k")).isEqualTo("v");
  }

  @Test
  void aTenantOverItsConnectionLimitIsDisconnected() throws IOException {
    put(tenant(ACME, "acme", HASH, 1));
    assertThat(all(client, "AUTH acme pw", "SELECT shop", "SELECT 1")).containsOnly("OK");
    RespConnection second = node.connect();
    second.sendRaw("AUTH acme pw\r\nSET stray v\r\n".getBytes(StandardCharsets.US_ASCII));
    second.flush();
    assertThat(new String(second.readToEnd(), StandardCharsets.US_ASCII))
        .contains("tenant's connection limit is 1");
    assertThat(last(client, "RESET", "GET stray")).isEqualTo("(nil)");
    try (RespConnection third = node.connect()) {
      assertThat(last(third, "AUTH acme pw")).isEqualTo("OK");
    }
    await().until(() -> last(node.connect(), "AUTH acme pw").equals("OK"));
  }

  @Test
  void aFullDatabaseDoesNotBlockTheOthers() throws IOException {
    node.put(table(ACME, "acme/db0", 0, "", 1));
    all(client, "AUTH acme pw");
    RespConnection second = node.connect();
    assertThat(last(second, "AUTH acme pw", "SET k v")).contains("table's connection limit is 1");
    assertThat(all(second, "SELECT 1", "SET k v", "SELECT 0")).containsOnly("OK");
    all(client, "SELECT 1");
    assertThat(last(second, "SET k v")).isEqualTo("OK");
  }

  @Test
  void eventsMonitorAndTrackingUseTheDatabaseNumber() throws IOException {
    RespConnection tracker = node.connect();
    RespConnection subscriber = node.connect();
    RespConnection monitor = node.connect();
    all(tracker, "HELLO 3 AUTH acme pw", "CLIENT TRACKING on", "SELECT 3");
    assertThat(List.of(last(tracker, "GET k"), tracker.read().toString()))
        .contains(">[\"invalidate\", (nil)]");
    all(subscriber, "AUTH acme/3 pw", "CONFIG SET notify-keyspace-events K$", "PSUBSCRIBE *");
    all(monitor, "AUTH acme/3 pw", "MONITOR");
    all(client, "AUTH acme/3 pw", "SET k v");
    assertThat(subscriber.read().items()).contains(RespValue.bulk("__keyspace@3__:k"));
    assertThat(monitor.read().text()).contains("[3 127.0.0.1:");
  }

  @Test
  void anotherTenantsActivityChangesNoFigure() throws IOException {
    all(client, "AUTH acme pw");
    String before = last(client, "INFO everything").replaceAll("(server_time|uptime).*", "");
    all(node.connect(), "AUTH globex other", "SET k v", "SELECT 1", "PING", "NONSENSE");
    node.put(table(GLOBEX, "globex/db2", 2, "", 0));
    assertThat(last(client, "INFO everything").replaceAll("(server_time|uptime).*", "")).isEqualTo(before);
    all(client, "SET k v");
    assertThat(last(client, "INFO")).contains("table_id:0", "used_cpu_user:0.000000")
        .doesNotContain("topology_version", "read_tier");
    assertThat(client.call("SLOWLOG", "GET").items().getLast().items().getFirst().number()).isZero();
  }

  @Test
  void theServerNameConfinesAConnectionToItsTenant(@TempDir Path directory) throws Exception {
    Path certificate = TestCertificate.of("node", directory).save(directory, "node");
    int port = node.server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        new ClientTls(ServerIdentity.of(certificate, directory.resolve("node.key"), System::nanoTime)))
        .getPort();
    SSLContext trust = PemFiles.trusting(certificate);
    try (RespConnection acme = connect(trust, port, "ACME.pika.test")) {
      assertThat(last(acme, "SELECT 0", "SET k v")).startsWith("NOAUTH");
      assertThat(last(acme, "AUTH wrong")).startsWith("WRONGPASS");
      assertThat(all(acme, "AUTH pw", "SELECT shop", "SET k v", "ACL SETUSER app on nopass ~* +@all"))
          .containsOnly("OK");
      assertThat(last(acme, "CLUSTER SLOTS")).contains("acme.pika.test");
      assertThat(last(acme, "RESET", "AUTH globex other", "GET k")).startsWith("NOAUTH");
      for (int i = 0; i < 50; i++) {
        assertThat(all(acme, "RESET", "AUTH app x", "SELECT shop", "GET k")).containsExactly("RESET", "OK",
            "OK", "v");
      }
    }
    // The first one resumes the TLS session. The others must not: the JDK would send its server name again.
    try (RespConnection again = connect(trust, port, "acme.pika.test");
        RespConnection unknown = connect(PemFiles.trusting(certificate), port, "nobody.pika.test");
        RespConnection plain = connect(PemFiles.trusting(certificate), port, "acme.other.test")) {
      assertThat(last(again, "AUTH shop shop-pw", "GET k")).isEqualTo("v");
      assertThat(last(unknown, "AUTH pw")).startsWith("WRONGPASS");
      assertThat(last(plain, "CLIENT INFO")).contains(" user=default ");
    }
    assertThat(created).isEmpty();
  }

  private static RespConnection connect(SSLContext trust, int port, String serverName) throws IOException {
    SSLSocket socket = (SSLSocket) trust.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(),
        port);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName(serverName)));
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(60_000);
    return new RespConnection(socket);
  }
}
