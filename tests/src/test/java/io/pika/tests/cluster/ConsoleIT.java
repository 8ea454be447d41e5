package io.pika.tests.cluster;

import java.nio.charset.StandardCharsets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import com.sun.net.httpserver.HttpServer;
import java.util.concurrent.CopyOnWriteArrayList;
import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The console as people use it, in a real browser. */
@ExtendWith(SharedCluster.class)
@SharedCluster.Exclusive
class ConsoleIT {
  private static final String SCRIPT = "<img src=x onerror=\"alert('of a name')\">";
  private static final Pattern NAMES = Pattern
      .compile(
          "\"(name|table|zone|host|by|text|waiting|trouble|softwareVersion|kind|hint|acks)\":\"[^\"]*\"");

  private static @Nullable Chromium chromium;

  private @Nullable Page page;

  @BeforeAll
  static void startBrowser() {
    chromium = Chromium.start();
  }

  @AfterAll
  static void endBrowser() {
    if (chromium != null) {
      chromium.close();
    }
  }

  @AfterEach
  void nothingWentWrongOnAnyPage() {
    if (page != null) {
      page.context().close();
    }
    browser().assertNoComplaints();
  }

  private static Chromium browser() {
    if (chromium == null) {
      throw new IllegalStateException("the browser did not start");
    }
    return chromium;
  }

  private Page open(TestCluster cluster) {
    Page opened = browser().visitor(new Browser.NewContextOptions()
        .setBaseURL("http://127.0.0.1:" + cluster.manager().setting("port")));
    page = opened;
    return opened;
  }

  /** The browser gets the cookie of a session; no form is filled in. */
  private Page openAs(TestCluster cluster, String token) {
    Page opened = open(cluster);
    assertThat(
        opened.request().post("/api/v1/session", RequestOptions.create().setData(Map.of("token", token)))
            .ok())
        .isTrue();
    return opened;
  }

  static Locator button(Page page, String name) {
    return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private static Locator heading(Page page, String name) {
    return page.getByRole(AriaRole.HEADING,
        new Page.GetByRoleOptions().setName(name).setExact(true).setLevel(1));
  }

  @Test
  void loginWithATokenLastsOverAReloadUntilLogout(TestCluster cluster) {
    Page opened = open(cluster);
    opened.navigate("/tables");
    button(opened, "Token").click();
    opened.locator("input[name=secret]").fill("pika_no-such-token");
    button(opened, "Log in").click();
    assertThat(opened.getByRole(AriaRole.ALERT)).isVisible();
    opened.locator("input[name=secret]").fill(cluster.adminToken());
    button(opened, "Log in").click();
    assertThat(heading(opened, "Tables")).isVisible();
    opened.reload();
    assertThat(opened.getByRole(AriaRole.ROW).filter(new Locator.FilterOptions().setHasText("default")))
        .isVisible();
    button(opened, "Log out").click();
    assertThat(button(opened, "Log in")).isVisible();
    opened.reload();
    assertThat(button(opened, "Log in")).isVisible();
  }

  @Test
  void viewerMayLookAndChangeNothing(TestCluster cluster) {
    String token = cluster.api().post("/tokens", Map.of("name", "wall", "role", "viewer")).good().get("token")
        .asString();
    Page opened = openAs(cluster, token);
    for (String path : List.of("/", "/nodes", "/nodes/1", "/tables", "/tables/default/slots",
        "/tables/default/users", "/tables/default/settings", "/access")) {
      opened.navigate(path);
      assertThat(opened.locator("main h1")).isVisible();
      assertThat(opened.locator("main .actions button, main button.main, main button.danger, main form"))
          .hasCount(0);
    }
    Object status = opened.evaluate("""
        async () => {
          const csrf = (await (await fetch('/api/v1/session')).json()).csrf;
          return (await fetch('/api/v1/tables', {method: 'POST', body: '{"name": "mine"}',
              headers: {'Content-Type': 'application/json', 'X-Pika-Csrf': csrf}})).status;
        }""");
    assertThat(status).isEqualTo(403);
  }

  @Test
  void aRangeIsSplitAndMerged(TestCluster cluster) {
    RangeTable.create(cluster, "console-ranges", Map.of("splitAt", List.of("m")));
    Page opened = openAs(cluster, cluster.adminToken());
    opened.navigate("/tables/console-ranges/slots");
    opened.getByLabel("Boundary").fill("<b>x");
    button(opened, "Split range").click();
    assertThat(opened.locator(".heat-strip > div")).hasCount(3);
    assertThat(opened.locator(".key-ranges")).containsText("<b>x … m");
    opened.getByLabel("Boundary").fill("<b>x");
    button(opened, "Merge ranges").click();
    assertThat(opened.locator(".heat-strip > div")).hasCount(2);
  }

  @Test
  void tableIsMadeLookedAtAndDropped(TestCluster cluster) {
    Page opened = openAs(cluster, cluster.adminToken());
    opened.navigate("/");
    button(opened, "New table").click();
    opened.getByLabel("Name").fill("made.here");
    opened.getByLabel("Password").fill("made-secret");
    button(opened, "Create table").click();
    assertThat(heading(opened, "made.here")).isVisible();
    Locator slots = opened.getByRole(AriaRole.APPLICATION);
    slots.focus();
    slots.press("ArrowRight");
    assertThat(opened.locator(".slot-says")).containsText("Slot 1 · leader node");
    slots.press("Shift+End");
    assertThat(opened.getByLabel("Slots").and(opened.locator("input"))).hasValue("1-63");
    opened.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Settings")).last().click();
    button(opened, "Drop table").click();
    Locator sure = opened.getByRole(AriaRole.DIALOG);
    Locator drop = sure.getByRole(AriaRole.BUTTON, new Locator.GetByRoleOptions().setName("Drop table"));
    assertThat(drop).isDisabled();
    sure.getByRole(AriaRole.TEXTBOX).fill("made.here");
    drop.click();
    assertThat(heading(opened, "Tables")).isVisible();
    assertThat(opened.getByRole(AriaRole.ROW).filter(new Locator.FilterOptions().setHasText("made.here"))
        .filter(new Locator.FilterOptions().setHasNotText("dropping"))).hasCount(0);
  }

  @Test
  void slotsAreMovedAfterALookAtThePlanAndAMoveIsCancelled(TestCluster cluster) {
    cluster.createTable("moved", 4096, "");
    int before = cluster.table("moved").get("ranges").get(0).get("leader").asInt();
    String target = Integer.toString(before == 1 ? 2 : 1);
    Page opened = openAs(cluster, cluster.adminToken());
    opened.navigate("/tables/moved/slots");
    opened.getByLabel("Slots").and(opened.locator("input")).fill("0-3");
    opened.getByLabel("To", new Page.GetByLabelOptions().setExact(true)).selectOption(target);
    button(opened, "Plan…").click();
    assertThat(opened.getByRole(AriaRole.DIALOG)).containsText("4 slots");
    button(opened, "Start move").click();
    assertThat(opened.getByText("View job")).isVisible();
    opened.getByRole(AriaRole.APPLICATION).focus();
    assertThat(opened.locator(".slot-says")).containsText("Slot 0 · leader node " + target);

    // A paused job finishes the 512 slots that are under way. With more than these it has some left, however long the browser takes.
    long job = cluster.api().post("/moves", Map.of("table", "moved", "to", Integer.parseInt(target))).good()
        .get("id")
        .asLong();
    cluster.api().post("/jobs/" + job + "/pause", Map.of()).good();
    opened.navigate("/jobs/" + job);
    assertThat(opened.locator(".page-head .badge")).hasText("Paused");
    button(opened, "Prefer speed").click();
    assertThat(button(opened, "Prefer clients")).isVisible();
    button(opened, "Cancel job").click();
    assertThat(opened.locator(".page-head .badge")).hasText("Cancelled");
  }

  /** What the cluster says of itself is text wherever it stands, whoever chose it. */
  @Test
  void hostileNamesAreOnlyText(TestCluster cluster) throws IOException {
    cluster.api().put("/tables/default/users/ann",
        Map.of("rules", List.of("~" + SCRIPT.replace(' ', '/'), "+@all"))).good();
    Page opened = openAs(cluster, cluster.adminToken());
    opened.navigate("/tables/default/users");
    assertThat(opened.locator("code").filter(new Locator.FilterOptions().setHasText("onerror="))).isVisible();
    try (RespConnection client = TestCluster.connect(cluster.node(1), "default", "")) {
      client.call("SET", SCRIPT, "x".repeat(100_000));
    }
    opened.navigate("/tables/default/load");
    assertThat(opened.getByRole(AriaRole.TABLE, new Page.GetByRoleOptions().setName("Big keys")))
        .containsText("onerror=");
    opened.route("**/api/v1/events", route -> route.fulfill(new Route.FulfillOptions().setStatus(404)));
    opened.route("**/api/v1/{cluster,nodes,nodes/*,tables,tables/*,jobs,jobs/*,occurrences,alerts}*",
        route -> route.fulfill(new Route.FulfillOptions().setContentType("application/json")
            .setBody(poisoned(route.fetch().text()))));
    for (String path : List.of("/", "/nodes", "/nodes/1", "/tables", "/jobs", "/jobs/1", "/timeline",
        "/keys", "/settings")) {
      opened.navigate(path);
      assertThat(opened.locator("main").filter(new Locator.FilterOptions().setHasText("onerror=")))
          .isVisible();
      assertThat(opened.locator("img[src=x]")).hasCount(0);
    }
  }

  @Test
  void aWebhookIsAddedTestedAndDeleted(TestCluster cluster) throws IOException {
    List<String> received = new CopyOnWriteArrayList<>();
    HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0,
        "/", exchange -> {
          try (exchange) {
            received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
          }
        });
    receiver.start();
    try {
      Page opened = openAs(cluster, cluster.adminToken());
      opened.navigate("/settings");
      button(opened, "Add webhook").click();
      opened.locator("dialog input").first().fill("ops");
      opened.locator("dialog input").nth(1)
          .fill("http://127.0.0.1:" + receiver.getAddress().getPort() + "/hook");
      opened.locator("dialog button[type=submit]").click();
      assertThat(opened.locator("dialog .secret")).containsText("whsec_");
      opened.locator("dialog footer button.main").click();
      button(opened, "Send test").click();
      assertThat(opened.getByText("The test alert was accepted")).isVisible();
      assertThat(received).anyMatch(body -> body.contains("this is a test of the webhook"));
      button(opened, "Delete").click();
      opened.locator("dialog footer button").last().click();
      assertThat(opened.getByText("Alerts are not sent anywhere.")).isVisible();
    } finally {
      receiver.stop(0);
    }
  }

  /** Every word that somebody could have chosen is a script. */
  private static String poisoned(String answer) {
    return NAMES.matcher(answer).replaceAll(name -> Matcher.quoteReplacement(
        "\"" + name.group(1) + "\":\"" + SCRIPT.replace("\"", "\\\"") + "\""));
  }

  @Test
  void lostConnectionIsSaidAndSoIsItsReturn(TestCluster cluster) {
    Page opened = openAs(cluster, cluster.adminToken());
    opened.navigate("/");
    assertThat(opened.getByLabel("Health")).containsText("Healthy:");
    opened.context().setOffline(true);
    assertThat(opened.getByRole(AriaRole.ALERT)).containsText("has been unreachable");
    assertThat(opened.getByLabel("Health")).containsText("Healthy:");
    opened.context().setOffline(false);
    assertThat(opened.getByText("Reconnected to the manager.")).isVisible();
    assertThat(opened.getByRole(AriaRole.ALERT)).hasCount(0);
  }
}
