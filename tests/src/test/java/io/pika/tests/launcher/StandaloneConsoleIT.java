package io.pika.tests.launcher;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.cluster.Chromium;
import io.pika.tests.launcher.BrowserTab.Screen;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.data.Percentage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** The console as an application developer meets it: on a standalone server, in a real browser, on a desktop and on a phone. */
final class StandaloneConsoleIT {
  private static final String ACCOUNT_PASSWORD = "a-long-account-secret";
  /** About 3 MB, in which a misplaced chunk shows. */
  private static final String HUGE = IntStream.range(0, 350_000).mapToObj(i -> i + "é")
      .collect(Collectors.joining(" "));

  private static @Nullable Chromium started;
  private static Chromium chromium;
  private static StandaloneServer server;
  private static RespConnection client;

  private final List<Page> pages = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    chromium = Chromium.start();
    started = chromium;
    server = StandaloneServer.start(temporary, 17_920);
    server.createTenant("shop");
    server.api().put("/accounts/shop%2Fdev", Map.of("role", "operator", "password", ACCOUNT_PASSWORD)).good();
    client = server.connect("shop");
  }

  @AfterAll
  static void stop() throws Exception {
    // The tests are skipped where there is no browser.
    if (started != null) {
      started.close();
      client.close();
      server.stop();
    }
  }

  @AfterEach
  void nothingWentWrongOnAnyPage() {
    pages.forEach(page -> page.context().close());
    chromium.assertNoComplaints();
  }

  private BrowserTab logIn(Screen screen, Map<String, String> credentials) {
    Page page = chromium.visitor(new Browser.NewContextOptions().setViewportSize(screen.width, screen.height)
        .setHasTouch(screen == Screen.PHONE).setIsMobile(screen == Screen.PHONE)
        .setBaseURL("http://127.0.0.1:" + new Ports(server.port()).managerRest()));
    pages.add(page);
    assertThat(page.request().post("/api/v1/session", RequestOptions.create().setData(credentials))).isOK();
    return new BrowserTab(page, screen);
  }

  /** The tenant's data browser, on the keys that these commands make. */
  private BrowserTab browse(Screen screen, String... commands) throws IOException {
    call("FLUSHDB");
    for (String command : commands) {
      call(command.split(" ", -1));
    }
    return logIn(screen, Map.of("account", "shop/dev", "password", ACCOUNT_PASSWORD));
  }

  private static Page openData(BrowserTab tab) {
    tab.page().navigate("/tables/db0/data");
    return tab.page();
  }

  private static RespValue call(String... command) throws IOException {
    RespValue reply = client.call(command);
    assertThat(reply.isError()).as("%s: %s", command[0], reply).isFalse();
    return reply;
  }

  /** Runs a Lua statement for each {@code i} from 1. */
  private static void repeat(int count, String statement) throws IOException {
    call("EVAL", "for i = 1, " + count + " do " + statement + " end", "0");
  }

  @ParameterizedTest
  @EnumSource
  void theOperatorSeesOneServerAndNoPageOfACluster(Screen screen) throws IOException {
    call("SET", "greeting", "hello");
    BrowserTab tab = logIn(screen,
        Map.of("token", Files.readString(new ClusterDir(server.pika().dir()).adminToken()).strip()));
    Page page = tab.page();
    page.navigate("/");
    assertThat(page.getByLabel("Health")).containsText("Healthy: one server");
    assertThat(page.locator(".numbers")).containsText(Pattern.compile("Free disk space[1-9]"));
    assertThat(page.locator(".rail li")).hasText(new String[]{"Overview", "Tables", "Tenants", "Usage",
        "Storage", "Backups", "Jobs", "Timeline", "Diagnostics", "Access", "Settings"});
    for (String path : List.of("", "tables", "tables/new", "storage", "timeline", "keys",
        "tenants/shop/settings", "tables/shop%2Fdb0/slots", "tables/shop%2Fdb0/settings")) {
      page.navigate("/" + path);
      page.locator("main h1").waitFor();
      assertThat(page.locator("main").innerText()).as("the first render has data").doesNotContain("Checking");
      tab.checkLayout("operator-" + path.replaceAll("\\W+", "-"));
      assertThat(page.locator("a[href^='/nodes'], a[href^='/serverless'], a[href$='/scaling']")).hasCount(0);
      assertThat(page.getByText("Classic").or(page.getByText("Compute class"))).hasCount(0);
    }
    page.navigate("/nodes");
    assertThat(page.locator("h1")).hasText("Page not found");
  }

  @Test
  void theServersDiskAndMemoryCountOnce() throws IOException {
    ServerlessCluster.await("both nodes have reported", () -> server.api().get("/nodes").good().get("nodes")
        .valueStream().filter(node -> node.path("diskFreeBytes").asLong() > 0).count() == 2);
    JsonNode cluster = server.api().get("/cluster").good();
    assertThat(cluster.get("standalone").asBoolean()).isTrue();
    // Other tests write to the same disk meanwhile.
    assertThat(cluster.get("diskFreeBytes").asLong()).isCloseTo(
        Files.getFileStore(server.pika().dir()).getUsableSpace(), Percentage.withPercentage(40));
    ServerlessCluster.await("the memory is that of one node", () -> {
      long total = server.api().get("/cluster").good().get("memoryUsedBytes").asLong();
      return server.api().get("/nodes").good().get("nodes").valueStream()
          .anyMatch(node -> node.get("memoryUsedBytes").asLong() == total);
    });
  }

  @ParameterizedTest
  @EnumSource
  void aTenantStartsAtItsDataAndIsToldWhatATokenReaches(Screen screen) throws IOException {
    BrowserTab tab = browse(screen, "SELECT 1", "SET other elsewhere", "SELECT 0", "SET greeting hello");
    Page page = tab.page();
    page.navigate("/");
    tab.checkLayout("tenant");
    tab.table("Tables").getByText("db0").click();
    assertThat(page.locator(".key-list")).containsText("greeting");
    assertThat(page.locator(".tabs a"))
        .hasText(new String[]{"Data", "Connect", "Restore", "Command line", "Monitoring", "Settings"});
    tab.checkLayout("keys");
    page.locator(".tabs").getByText("Restore").click();
    assertThat(page.locator(".subtabs a")).hasText(new String[]{"To a point in time", "Branches", "Backups"});
    tab.checkLayout("restore");

    page.locator(".tabs").getByText("Connect").click();
    assertThat(page.getByText("A token reaches all of shop’s databases 0 to 15, not only db0")).isVisible();
    tab.checkLayout("connect");
    try (RespConnection application = connectWithNewToken(tab)) {
      application.call("SELECT", "1");
      assertThat(application.call("GET", "other").text()).isEqualTo("elsewhere");
    }

    page.navigate("/tables/new");
    page.getByLabel("Name").fill("app" + screen.width);
    assertThat(page.getByLabel("Slots")).isHidden();
    tab.button("Create table").click();
    assertThat(page.getByText("A token reaches only app" + screen.width + ".")).isVisible();
    try (RespConnection application = connectWithNewToken(tab)) {
      assertThat(application.call("SELECT", "1").isError()).isTrue();
    }
  }

  private static RespConnection connectWithNewToken(BrowserTab tab) throws IOException {
    tab.page().getByLabel("Name").fill("web" + tab.screen().width);
    tab.button("Create token").click();
    return connectAsShown(tab);
  }

  private static RespConnection connectAsShown(BrowserTab tab) throws IOException {
    String line = tab.withText(".secret", "REDIS_URL=").innerText().lines().findFirst().orElseThrow();
    String[] login = URI.create(line.substring("REDIS_URL=".length())).getUserInfo().split(":", 2);
    RespConnection application = RespConnection.open("127.0.0.1", server.port(), ServerlessCluster.TIMEOUT);
    ServerlessCluster.await("the token logs in", () -> {
      try {
        return !application.call("AUTH", login[0], login[1]).isError();
      } catch (IOException lost) {
        throw new UncheckedIOException(lost);
      }
    });
    return application;
  }

  @ParameterizedTest
  @EnumSource
  void aTenantReshardsItsDatabaseAndBranchesItForATest(Screen screen) throws IOException {
    String tenant = "grows" + screen.width;
    server.createTenant(tenant);
    server.api()
        .put("/accounts/" + tenant + "%2Fdev", Map.of("role", "operator", "password", ACCOUNT_PASSWORD))
        .good();
    try (RespConnection application = server.connect(tenant)) {
      application.call("EVAL", "for i = 1, 500 do redis.call('HSET', 'user:' .. i, 'n', i) end", "0");
      BrowserTab tab = logIn(screen, Map.of("account", tenant + "/dev", "password", ACCOUNT_PASSWORD));
      Page page = tab.page();
      page.navigate("/tables/db0/settings");
      tab.button("Reshard table").click();
      assertThat(page.getByLabel("New slot count")).hasValue("2");
      assertThat(page.locator("dialog")).containsText("STALECURSOR");
      tab.checkLayout("reshard-dialog");
      tab.submit();
      Locator outcome = tab.withText(".card", "Slots: 2").locator(".notice");
      outcome.waitFor();
      assertThat(outcome).containsText("Done");
      outcome.evaluate("notice => notice.scrollIntoView({ block: 'center' })");
      tab.checkLayout("resharded");
      assertThat(application.call("DBSIZE").number()).isEqualTo(500);
      for (int i = 1; i <= 500; i++) {
        assertThat(application.call("HGET", "user:" + i, "n").text()).isEqualTo(Integer.toString(i));
      }

      page.navigate("/tables/db0/branches");
      assertThat(page.getByText("The window starts when the table was resharded.")).isVisible();
      tab.button("Create test branch").click();
      try (RespConnection test = connectAsShown(tab)) {
        assertThat(test.call("DEL", "user:1").number()).isOne();
      }
      assertThat(application.call("EXISTS", "user:1").number()).isOne();
      assertThat(page.locator(".branch-tree")).containsText("test-");
      tab.checkLayout("test-branch");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aKeyIsFoundInTheTreeAndOpenedByItsLink(Screen screen) throws IOException {
    BrowserTab tab = browse(screen, "SET cart:7:a/b#c&d+é.png {\"total\":39.80}", "SET motd hello");
    repeat(3000, "redis.call('SET', 'user:' .. i .. ':name', i)");
    Page page = openData(tab);
    tab.button("By prefix").click();
    assertThat(page.getByText("Part of the table is not scanned yet")).isVisible();
    tab.button("Scan more").click();
    assertThat(page.locator(".key-list > li")).hasText(new String[]{"cart:1", "user:3,000", "motdstring"});
    tab.withText(".fold", "user:").click();
    assertThat(tab.button("Show more (2,900 left)")).isVisible();
    tab.withText(".fold", "cart:").click();
    assertThat(page.locator(".key-list > li").nth(1).locator("li code").nth(1)).hasText("2:");
    tab.checkLayout("prefixes");
    page.locator(".key-list").getByText("a/b#c&d+é.png").click();
    assertThat(page.locator(".key-view h2")).isInViewport();
    tab.button("Link").click();
    String link = page.locator("dialog .secret").innerText();
    assertThat(page).hasURL(link);
    page.goBack();
    assertThat(page.locator(".key-view")).hasCount(0);
    assertThat(page.locator(".key-list").getByText("a/b#c&d+é.png")).isVisible();

    page.navigate("about:blank");
    page.navigate(link);
    assertThat(page.locator(".key-view h2")).hasText("cart:7:a/b#c&d+é.png");
    tab.button("Tree").click();
    assertThat(page.locator(".json-tree")).containsText("total 39.80");
    tab.checkLayout("link");
  }

  @ParameterizedTest
  @EnumSource
  void collectionsAreSearched(Screen screen) throws IOException {
    BrowserTab tab = browse(screen);
    repeat(3000,
        """
            local text = i == 2900 and 'a Needle here' or 'hay ' .. i
            redis.call('HSET', 'hash', 'field' .. i, text) redis.call('RPUSH', 'list', text) redis.call('SADD', 'set', text)
            redis.call('ZADD', 'zset', i, text) redis.call('XADD', 'stream', i .. '-0', 'text', text)""");
    openData(tab);
    for (String key : List.of("hash", "list", "set", "zset", "stream")) {
      tab.openKey(key);
      assertThat(tab.rows()).hasCount(100);
      tab.find("needle*HERE");
      assertThat(tab.rows()).hasCount(1);
      assertThat(tab.rows()).containsText(Pattern.compile(
          Map.of("list", "^2899", "set", "^").getOrDefault(key, "2900.*") + "a Needle here"));
    }
    tab.find("");
    tab.button("Newest").click();
    assertThat(tab.rows().first()).containsText("3000-0");
    tab.button("Next").click();
    assertThat(tab.rows().first()).containsText("2900-0");
    tab.openKey("zset");
    tab.button("Highest").click();
    assertThat(tab.rows().first()).containsText("hay 3000");
    tab.checkLayout("zset");
    tab.find("hay 299");
    assertThat(tab.rows()).hasCount(11);
    assertThat(tab.rows().first().locator(".element-value")).hasText("hay 299");
    tab.find("[%");
    assertThat(tab.page().getByText("No elements found")).isVisible();
  }

  @ParameterizedTest
  @EnumSource
  void aHugeFieldHidesNothingAndFieldsHaveTtls(Screen screen) throws IOException {
    BrowserTab tab = browse(screen, "HSET user name Ann otp 4711", "HEXPIRE user 3000 FIELDS 1 otp");
    call("HSET", "user", "avatar", HUGE, "bio", "b".repeat(5000));
    Page page = openData(tab);
    tab.openKey("user");
    assertThat(tab.rows()).hasCount(4);
    assertThat(tab.withText("tr", "otp").locator(".element-ttl")).containsText("min");
    tab.checkLayout("hash");
    tab.withText("tr", "avatar").locator(".open-value").click();
    assertThat(page.locator("dialog")).containsText("Only the first 256 KB");
    assertThat(tab.download()).isEqualTo(HUGE.getBytes(UTF_8));
    tab.checkLayout("huge-field");
    tab.closeDialog();

    tab.withText("tr", "Ann").getByText("no TTL").click();
    tab.submit("TTL in seconds", "900");
    assertThat(call("HTTL", "user", "FIELDS", "1", "name").items().getFirst().number()).isBetween(1L, 900L);
    assertThat(tab.withText("tr", "Ann")).not().containsText("no TTL");
    tab.withText("tr", "otp").locator(".element-ttl button").click();
    tab.submit("TTL in seconds", "");
    assertThat(tab.withText("tr", "otp")).containsText("no TTL");
    tab.withText("tr", "bio").getByText("Edit").click();
    assertThat(page.locator("dialog textarea")).hasValue("b".repeat(5000));
    tab.submit("Value", "short");
    assertThat(tab.withText("tr", "bio")).containsText("short");
    tab.withText("tr", "avatar").getByText("Remove").click();
    tab.submit();
    assertThat(call("HLEN", "user").number()).isEqualTo(3);
  }

  @Test
  void hugeValuesOfOtherTypesAreDownloadedUnlessTheyHaveChanged() throws IOException {
    BrowserTab tab = browse(Screen.DESKTOP);
    call("SET", "string", HUGE);
    call("SADD", "set", "small", HUGE);
    call("XADD", "stream", "*", "body", HUGE);
    for (int i = 0; i < 24; i++) {
      call("RPUSH", "list", HUGE);
    }
    Page page = openData(tab);
    tab.openKey("string");
    assertThat(tab.download()).isEqualTo(HUGE.getBytes(UTF_8));
    for (String key : List.of("set", "stream")) {
      tab.openKey(key);
      page.locator(".open-value").click();
      assertThat(tab.download()).isEqualTo(HUGE.getBytes(UTF_8));
      tab.closeDialog();
    }
    tab.openKey("list");
    assertThat(tab.rows()).hasCount(10);
    assertThat(tab.button("Next")).isEnabled();
    call("LSET", "list", "0", HUGE.replace("349999", "999943"));
    page.locator(".open-value").first().click();
    assertThat(page.locator("dialog")).containsText("The value has changed");
    tab.closeDialog();
    tab.button("Remove").first().click();
    page.locator("dialog [type=submit]").click();
    tab.button("Apply anyway").click();
    assertThat(page.locator(".key-view .facts")).containsText("23");
  }

  @ParameterizedTest
  @EnumSource
  void jsonIsATreeWhoseNodesAreEdited(Screen screen) throws IOException {
    BrowserTab tab = browse(screen);
    call("JSON.SET", "order", "$",
        """
            {"id":9007199254740993,"paid":true,"q\\"\\\\é\\n":"odd","items":[{"sku":"A-17","count":2},"gift"]}""");
    call("JSON.SET", "large", "$", "{\"text\":\"" + HUGE + "\",\"n\":1}");
    Page page = openData(tab);
    assertThat(page.locator(".key-list .badge")).hasText(new String[]{"JSON", "JSON"});
    tab.openKey("order");
    assertThat(page.locator(".json-tree")).containsText("id 9007199254740993");
    tab.withText(".fold", "2 members").click();
    tab.checkLayout("json");
    tab.withText(".json-line", "count").getByText("Edit").click();
    tab.submit("Value", "3");
    assertThat(page.locator(".json-tree")).containsText("count 3");
    tab.withText(".json-line", "odd").getByText("Edit").click();
    tab.submit("Value", "\"even\"");
    tab.withText(".json-line", "gift").getByText("Remove").click();
    tab.submit();
    assertThat(new String(tab.download(), UTF_8)).isEqualTo("""
        {"id":9007199254740993,"paid":true,"q\\"\\\\é\\n":"even","items":[{"sku":"A-17","count":3}]}""");
    tab.openKey("large");
    tab.withText(".json-line", "n 1").getByText("Edit").click();
    tab.submit("Value", "2");
    assertThat(call("JSON.GET", "large", "$.n").text()).isEqualTo("[2]");
  }

  @ParameterizedTest
  @EnumSource
  void pendingEntriesAreClaimedAndAcknowledged(Screen screen) throws IOException {
    BrowserTab tab = browse(screen, "XADD jobs 1800000000001-0 to ann@example.com body {\"tries\":1}",
        "XADD jobs 1800000000002-0 to bob@example.com", "XADD jobs 1800000000003-0 to eve@example.com",
        "XGROUP CREATE jobs mailers 0", "XREADGROUP GROUP mailers worker-1 COUNT 2 STREAMS jobs >");
    openData(tab);
    tab.openKey("jobs");
    tab.checkLayout("stream");
    tab.button("Consumer groups").click();
    assertThat(tab.table("Consumer groups").locator("tbody td"))
        .hasText(new String[]{"mailers", "2", "1", "1800000000002-0", "Delete"});
    Locator pending = tab.table("Pending entries").locator("tbody tr");
    assertThat(pending).hasCount(2);
    tab.button("Claim").last().click();
    tab.submit("Consumer", "worker-2");
    assertThat(pending.last()).containsText("worker-2");
    tab.checkLayout("groups");
    tab.button("worker-1").click();
    assertThat(pending).hasCount(1);
    tab.button("Acknowledge").click();
    tab.submit();
    assertThat(call("XPENDING", "jobs", "mailers").items().getFirst().number()).isOne();
    tab.button("1800000000002-0").click();
    assertThat(tab.rows()).containsText("bob@example.com");

    tab.button("Consumer groups").click();
    tab.button("Delete").click();
    tab.submit();
    tab.button("New group").click();
    tab.submit("Name", "auditors");
    assertThat(tab.table("Consumer groups").locator("tbody tr")).containsText("auditors");
  }
}
