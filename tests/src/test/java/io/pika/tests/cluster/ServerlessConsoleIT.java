package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.pika.tests.cluster.ConsoleIT.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The life of a serverless table in a real browser. */
final class ServerlessConsoleIT {
  private static final String PASSWORD = "shop-secret";
  private static final String ACCOUNT_PASSWORD = "a-long-account-secret";

  @Test
  void aTableIsCreatedWokenAndSuspended() throws IOException {
    try (Chromium chromium = Chromium.start();
        ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout())
            .withDedicatedCompute().startAll()) {
      Page page = chromium
          .visitor(browserOptions(cluster).setPermissions(List.of("clipboard-read", "clipboard-write")));
      page.request().post("/api/v1/session",
          RequestOptions.create().setData(Map.of("token", cluster.processes().adminToken())));
      create(page, cluster);
      wakeAndWrite(page, cluster);
      suspend(page, cluster);
      changeIdleTime(page, cluster);
      var elastic = new ElasticConsole(page, cluster);
      elastic.fenceTheRegion();
      branch(page, cluster);
      backUpAndRestore(page, cluster);
      finalizeUpgrade(page);
      elastic.editRegions();
      elastic.rollOutAndBack();
      elastic.relocateAndScale("copy");
      elastic.createRaftTable();
      replaceObjectStore(page, cluster);
      recoverWalGroup(page, cluster);
      chromium.assertNoComplaints();
    }
  }

  @Test
  void aTenantInLosAngelesRestoresAFlushedDatabaseInPlace() throws IOException {
    try (Chromium chromium = Chromium.start();
        ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout())
            .withDedicatedCompute().startAll();
        RespConnection client = cluster.gateway().connect()) {
      cluster.api().post("/tenants", Map.of("name", "acme", "password", PASSWORD)).good();
      cluster.api().put("/accounts/acme%2Fdev", Map.of("role", "operator", "password", ACCOUNT_PASSWORD))
          .good();
      Page page = chromium.visitor(browserOptions(cluster).setTimezoneId("America/Los_Angeles"));
      logIn(page, "acme/dev");
      client.timeout(ServerlessCluster.TIMEOUT);
      assertThat(client.call("AUTH", "acme", PASSWORD).text()).isEqualTo("OK");
      assertThat(client.call("SELECT", "3").text()).isEqualTo("OK");
      assertThat(client.call("SET", "greeting", "hello").text()).isEqualTo("OK");
      cluster.suspend("acme/db3");
      rows(page, "Tables").getByText("db3").click();
      var data = new DataConsole(page, client);
      assertThat(state(page)).hasText("suspended");
      data.open("Data");
      assertThat(button(page, "Wake and browse")).isVisible();
      assertThat(cluster.state("acme/db3")).isEqualTo("suspended");
      button(page, "Wake and browse").click();
      data.addAndEditAKeyOfEachType();
      data.editBinaryDataAndDeleteIt();
      data.addSearchAndEditJson();
      data.createAndRevokeAToken();
      Instant written = Instant.now();
      page.locator(".tabs").getByText("Restore").click();
      String beforeFlush = windowEndAfter(page, written);
      assertThat(beforeFlush).matches(".* -0[78]:00");
      data.flushInTheCommandLine();
      data.browseThePast(data.findTheMomentBeforeTheFlush());
      data.open("Restore");

      // Both with its offset and as a plain local time, it means the moment that the form shows.
      for (String typed : List.of(beforeFlush, beforeFlush.substring(0, beforeFlush.lastIndexOf(' ')))) {
        page.getByLabel("Point in time").fill(typed);
        assertThat(page.getByText("This is " + beforeFlush + " in America/Los_Angeles")).isVisible();
      }
      button(page, "Restore in place").click();
      page.locator("dialog [type=submit]").click();
      assertThat(page.locator(".notice")).containsText("Restore in place: db3 · Done");
      assertThat(client.call("GET", "greeting").text()).isEqualTo("hello");
      data.assertTheKeysAreBack();

      data.open("Restore");
      button(page, "Undo restore").click();
      page.locator("dialog [type=submit]").click();
      assertThat(rows(page, "Replaced states").getByRole(AriaRole.LINK)).hasCount(2);
      assertThat(page.locator(".notice")).containsText("Done");
      assertThat(client.call("GET", "greeting").isNull()).isTrue();

      setEviction(page, cluster);
      chromium.assertNoComplaints();
    }
  }

  @Test
  void editsAskBeforeTheyOverwriteAClientsWriteAndKeepTtls() throws IOException {
    try (Chromium chromium = Chromium.start();
        ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout()).startAll()) {
      cluster.createTenant("acme", "shared");
      cluster.api().put("/accounts/acme%2Fdev", Map.of("role", "operator", "password", ACCOUNT_PASSWORD))
          .good();
      try (RespConnection client = cluster.gateway().connect()) {
        client.timeout(ServerlessCluster.TIMEOUT);
        assertThat(client.call("AUTH", "acme", TestCluster.passwordOf("acme")).text()).isEqualTo("OK");
        var edits = new ConcurrentEdits(chromium.visitor(browserOptions(cluster)), client);
        edits.createKeys();
        logIn(edits.page(), "acme/dev");
        rows(edits.page(), "Tables").getByText("db0").click();
        new DataConsole(edits.page(), client).open("Data");
        edits.saveTexts();
        edits.editElements();
        edits.renameAddAndRemoveFields();
        edits.setTtlAndDelete();
      }
      chromium.assertNoComplaints();
    }
  }

  private static Browser.NewContextOptions browserOptions(ServerlessCluster cluster) {
    return new Browser.NewContextOptions().setViewportSize(1280, 860)
        .setBaseURL("http://127.0.0.1:" + cluster.processes().manager().setting("port"));
  }

  private static void logIn(Page page, String account) {
    page.navigate("/");
    page.locator("input[name=account]").fill(account);
    page.locator("input[name=secret]").fill(ACCOUNT_PASSWORD);
    button(page, "Log in").click();
    assertThat(page.locator(".person")).containsText("dev");
  }

  /** The end of the restore window as the form shows it, once a refresh has moved it past a moment. */
  private static String windowEndAfter(Page page, Instant moment) {
    Locator end = page.locator(".restore-window small").last();
    DateTimeFormatter shown = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss xxx");
    page.waitForCondition(() -> OffsetDateTime.parse(end.innerText(), shown).toInstant().isAfter(moment));
    return end.innerText();
  }

  private static void setEviction(Page page, ServerlessCluster cluster) {
    page.locator(".tabs").getByText("Settings").click();
    page.getByLabel("Eviction policy").selectOption("allkeys-lru");
    button(page, "Set policy").click();
    assertThat(page.getByText("Eviction policy saved")).isVisible();
    assertThat(cluster.processes().table("acme/db3").get("eviction").asString()).isEqualTo("allkeys-lru");
  }

  private static void create(Page page, ServerlessCluster cluster) {
    page.navigate("/serverless");
    button(page, "New serverless table").click();
    page.getByLabel("Name").fill("shop");
    page.getByLabel("Password").fill(PASSWORD);
    page.getByLabel("Suspend after").fill("soon");
    assertThat(button(page, "Create table")).isDisabled();
    page.getByLabel("Suspend after").fill("1h");
    button(page, "Create table").click();
    assertThat(state(page)).hasText("suspended");
    button(page, "Copy").click();
    assertThat(page.getByText("Connection string copied")).isVisible();
    assertThat(page.evaluate("navigator.clipboard.readText()"))
        .isEqualTo("redis://shop:PASSWORD@127.0.0.1:" + cluster.gateway().clientPort());
  }

  private static void wakeAndWrite(Page page, ServerlessCluster cluster) throws IOException {
    cluster.awaitIdleCompute();
    button(page, "Wake").click();
    assertThat(state(page)).hasText("active");
    ServerlessCluster.await("all nodes know the table",
        () -> !cluster.processes().table("shop").has("job"));
    try (RespConnection client = TestCluster.connect(cluster.gateway(), "shop", PASSWORD)) {
      client.timeout(ServerlessCluster.TIMEOUT);
      client.call("SET", "greeting", "hello");
    }
    page.navigate("/serverless");
    assertThat(rows(page, "Compute pool")).containsText("assigned");
    assertThat(rows(page, "WAL groups")).containsText("healthy");
    assertThat(rows(page, "Storage servers")).containsText(cluster.objectDirectory().toString());
  }

  private static void suspend(Page page, ServerlessCluster cluster) {
    rows(page, "Compute pool").getByText("shop").click();
    button(page, "Suspend").click();
    assertThat(state(page)).hasText("suspended");
    assertThat(cluster.processes().table("shop").get("keys").asInt()).isEqualTo(1);
  }

  private static void changeIdleTime(Page page, ServerlessCluster cluster) {
    page.navigate("/tables/shop/settings");
    assertThat(page.getByLabel("Suspend after")).hasValue("1h");
    page.getByLabel("Suspend after").fill("never");
    button(page, "Save").click();
    assertThat(page.getByText("Idle time saved")).isVisible();
    assertThat(cluster.processes().table("shop").at("/serverless/suspendAfter").asString())
        .isEqualTo("never");
    assertThat(cluster.state("shop")).isEqualTo("suspended");
  }

  private static void branch(Page page, ServerlessCluster cluster) throws IOException {
    page.navigate("/tables/shop/branches");
    page.getByRole(AriaRole.SLIDER).press("Home");
    assertThat(page.getByLabel("Point in time")).not().isEmpty();
    page.getByLabel("Point in time").fill("30d");
    page.getByLabel("Name of the new table").fill("copy");
    button(page, "Create branch").click();
    assertThat(page.locator(".trouble")).containsText("window");
    page.getByRole(AriaRole.SLIDER).press("Home");
    page.getByRole(AriaRole.SLIDER).press("End");
    button(page, "Create branch").click();
    assertThat(page.locator(".notice")).containsText("Done");
    assertThat(page.locator(".branch-tree li li")).containsText("copy");
    assertGreeting(cluster, "copy");

    page.getByLabel("Retention").fill("2h");
    button(page, "Save").click();
    assertThat(page.getByText("Retention saved")).isVisible();
    assertThat(cluster.view("shop").get("retention").asString()).isEqualTo("2h");
  }

  private static void backUpAndRestore(Page page, ServerlessCluster cluster) throws IOException {
    page.navigate("/tables/shop/backups");
    button(page, "Back up now").click();
    button(page, "Restore").click();
    page.locator("dialog select").selectOption("classic");
    page.locator("dialog [type=submit]").click();
    assertThat(state(page)).hasText("Done");
    assertGreeting(cluster, "shop-restored");
  }

  private static void assertGreeting(ServerlessCluster cluster, String table) throws IOException {
    try (RespConnection client = TestCluster.connect(cluster.gateway(), table, PASSWORD)) {
      client.timeout(ServerlessCluster.TIMEOUT);
      assertThat(client.call("GET", "greeting").text()).isEqualTo("hello");
    }
  }

  /** A new cluster has the top level, so the page is shown a pending upgrade until it confirms. */
  private static void finalizeUpgrade(Page page) {
    page.route("**/api/v1/upgrade", route -> route.fulfill(new Route.FulfillOptions()
        .setBody("{\"featureLevel\": 1, \"maxFeatureLevel\": 2, \"canFinalize\": true}")));
    page.navigate("/settings");
    button(page, "Finalize upgrade").click();
    page.unroute("**/api/v1/upgrade");
    assertThat(
        page.waitForResponse("**/upgrade/finalize", page.locator("dialog [type=submit]")::click).status())
        .isEqualTo(200);
    assertThat(page.getByText("is finalized")).isVisible();
  }

  private static void replaceObjectStore(Page page, ServerlessCluster cluster) throws IOException {
    String before = cluster.status().get("objectStoreId").asString();
    Files.move(cluster.objectDirectory(), cluster.objectDirectory().resolveSibling("lost"));
    Files.createDirectories(cluster.objectDirectory());
    // A storage server notices the loss at its next request.
    cluster.api().put("/tables/shop/retention", Map.of("retention", "1h")).good();
    page.navigate("/serverless");
    button(page, "Accept this object store").click();
    confirm(page, "accept", "**/object-store/accept");
    assertThat(cluster.status().get("objectStoreId").asString()).isNotEqualTo(before);
  }

  private static void recoverWalGroup(Page page, ServerlessCluster cluster) {
    var lost = cluster.nodes(NodeRole.WAL).subList(1, 3);
    lost.forEach(Member::kill);
    page.navigate("/serverless");
    button(page, "Recover group 1").click();
    assertThat(page.locator("dialog .notice")).isVisible();
    assertThat(page.locator("dialog [type=submit]")).hasCount(0);
    for (Member server : lost) {
      TestCluster.delete(server.dir().resolve("wal"));
      server.launch();
    }
    assertThat(page.locator("dialog")).containsText("may be lost");
    confirm(page, "1", "**/wal-groups/1/recovery");
    cluster.awaitHealthyWal();
  }

  private static void confirm(Page page, String word, String route) {
    page.locator("dialog input").fill(word);
    assertThat(page.waitForResponse(route, page.locator("dialog [type=submit]")::click).ok()).isTrue();
  }

  private static Locator state(Page page) {
    return page.locator(".page-head .badge");
  }

  private static Locator rows(Page page, String label) {
    return page.getByRole(AriaRole.TABLE, new Page.GetByRoleOptions().setName(label));
  }
}
