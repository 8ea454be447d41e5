package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.pika.tests.cluster.ConsoleIT.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tenants in the CLI and in a real browser, as an operator and as a tenant. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TenantToolsIT {
  private static final String PASSWORD = "a-long-tenant-secret";

  private final ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout())
      .withDedicatedCompute();

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    Path key = Files.writeString(directory.resolve("master.key"),
        Base64.getEncoder().encodeToString(new byte[32]));
    cluster.processes().manager().set("master-key-file", key.toString());
    cluster.processes().manager().set("usage-interval", "1s");
    cluster.startAll();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void theCliWorksWithATenantsToken(@TempDir Path files) {
    String url = pika("tenant create beta --storage 1gb --password " + PASSWORD).lines().toList().getLast()
        .replace("PASSWORD", PASSWORD);
    String own = " --token " + pika("token create beta/ci --role operator");
    pika("table create shop" + own);
    pika("shell shop" + own + " SET greeting hello");
    assertThat(pika("export " + url + "/shop " + files.resolve("shop.rdb"))).contains("keys: 1")
        .doesNotContain(PASSWORD);
    pika("import " + files.resolve("shop.rdb") + " --to " + url + "/3 --state " + files.resolve("state"));
    assertThat(pika("shell beta/db3 GET greeting")).isEqualTo("hello");
    pika("table limits beta/shop --rate 500");
    assertThat(pika("table show shop" + own)).containsPattern("slots +1\n")
        .containsPattern("request units/s +500").doesNotContain("node");
    assertThat(pika("table list -o tsv --tenant beta")).hasLineCount(2);
    ServerlessCluster.await("usage is reported",
        () -> pika("usage --by table --csv" + own).contains(",beta,shop,"));
    assertThat(pika("tenant rotate-key beta -o tsv")).hasLineCount(2);
    pika("tenant delete beta --force --yes");
    assertThat(pika("tenant list")).doesNotContain("beta");
  }

  @Test
  void theCliRestoresInPlaceAndSetsEvictionAndSharing() {
    pika("tenant create epsilon --databases separate --password " + PASSWORD);
    pika("tenant set epsilon --databases shared");
    assertThat(pika("tenant show epsilon")).containsPattern("databases +shared");
    assertThat(pika("tenant login-token epsilon --password " + PASSWORD)).startsWith("pikat_");
    pika("table create epsilon/shop --serverless");
    pika("shell epsilon/shop SET greeting hello");
    pika("table branch epsilon/shop copy --ttl 1h");
    pika("shell epsilon/shop FLUSHDB");

    assertThat(pika("table restore epsilon/shop --from copy --keep-as flushed --ttl 1d"))
        .contains("--from epsilon/flushed");
    assertThat(pika("shell epsilon/shop GET greeting")).isEqualTo("hello");
    assertThat(pika("table show epsilon/flushed")).contains("replaced state of epsilon/shop", "expires");
    pika("table reset epsilon/copy");
    pika("table set epsilon/copy --eviction allkeys-lru --ttl never");
    assertThat(pika("table show epsilon/copy")).contains("allkeys-lru").doesNotContain("expires");
    pika("tenant delete epsilon --force --yes");
  }

  @Test
  void anOperatorCreatesATenantThatThenServesItself() throws IOException {
    try (Chromium chromium = Chromium.start()) {
      List<String> failed = new ArrayList<>();
      Page operator = logIn(chromium, Map.of("token", cluster.processes().adminToken()), failed);
      createTenant(operator);
      pika("account set acme/billing --role admin --password " + PASSWORD);
      Page tenant = logIn(chromium, Map.of("account", "acme/billing", "password", PASSWORD), failed);
      useTable(tenant);
      visitEveryPage(tenant);
      tenant.close();
      operator.navigate("/tables/acme%2Fshop/settings");
      assertThat(operator.getByLabel("Storage quota")).isEditable();
      assertThat(failed).isEmpty();
      chromium.assertNoComplaints();
    }
  }

  @Test
  void generatedPasswordsLogInUntilTheyAreReplaced() throws IOException {
    try (Chromium chromium = Chromium.start()) {
      Page page = logIn(chromium, Map.of("token", cluster.processes().adminToken()), new ArrayList<>());
      page.navigate("/tenants");
      button(page, "New tenant").click();
      page.getByLabel("Name").fill("gamma");
      button(page, "Create tenant").click();
      String first = takeSecret(page);
      assertThat(logsIn("gamma", first)).isTrue();

      page.locator(".tabs").getByText("Settings").click();
      button(page, "Generate password").click();
      button(page, "Replace password").click();
      assertThat(logsIn("gamma", takeSecret(page))).isTrue();
      ServerlessCluster.await("the first password is refused", () -> !logsIn("gamma", first));
      chromium.assertNoComplaints();
    }
    for (String command : List.of("tenant password gamma", "tenant create delta")) {
      String url = pika(command + " --generate-password").lines().toList().getLast();
      assertThat(url).matches("redis://[a-z]+:pika_[0-9a-f]{48}@.*");
      String[] login = URI.create(url).getUserInfo().split(":", -1);
      assertThat(logsIn(login[0], login[1])).isTrue();
    }
  }

  private static String takeSecret(Page page) {
    String secret = page.locator("dialog .secret").innerText();
    page.locator("dialog footer").getByText("Close").click();
    return secret;
  }

  private boolean logsIn(String tenant, String password) {
    try (RespConnection client = cluster.gateway().connect()) {
      return !client.call("AUTH", tenant, password).isError();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void createTenant(Page page) {
    page.navigate("/tenants");
    button(page, "New tenant").click();
    page.getByLabel("Name").fill("acme");
    button(page, "Choose password").click();
    page.getByLabel("Password").fill(PASSWORD);
    button(page, "Create tenant").click();
    assertThat(page.locator(".connection")).containsText("redis://acme:PASSWORD@");
    page.locator(".tabs").getByText("Settings").click();
    page.getByLabel("Spend limit").fill("25.5");
    page.getByLabel("Spend limit").press("Enter");
    assertThat(page.getByLabel("Spend limit")).hasValue("25.50");
    page.getByLabel("Networks").fill("127.0.0.0/8");
    button(page, "Save").click();
    assertThat(page.getByText("Allow list saved")).isVisible();
    assertThat(pika("tenant show acme")).containsPattern("spend limit +25.50").contains("127.0.0.0/8");
  }

  private void useTable(Page page) throws IOException {
    page.navigate("/");
    button(page, "New table").click();
    page.getByLabel("Name").fill("shop");
    button(page, "Create table").click();
    assertThat(page.locator(".page-head .badge")).hasText("suspended");
    ServerlessCluster.await("all nodes know the table",
        () -> !cluster.api().get("/tables/acme%2Fshop").good().has("job"));
    pika("shell " + page.locator(".connection code").first().innerText().replace("PASSWORD", PASSWORD)
        + " SET greeting hello");
    ServerlessCluster.await("usage is reported", () -> pika("usage acme/shop").contains("shop"));
    page.locator(".tabs").getByText("Monitoring").click();
    page.locator(".subtabs").getByText("Usage").click();
    assertThat(page.locator(".chart canvas")).hasCount(4);
    assertThat(Files.readString(page.waitForDownload(button(page, "Download CSV")::click).path()))
        .startsWith("hour,").contains(",acme,shop,");
  }

  private static void visitEveryPage(Page page) {
    assertThat(page.locator(".rail li"))
        .hasText(new String[]{"Overview", "Tables", "Usage", "Backups", "Jobs", "Access", "Settings"});
    for (String tab : List.of("Restore", "Monitoring", "Settings")) {
      page.locator(".tabs").getByText(tab).click();
      assertThat(page.locator(".subtabs")).hasAttribute("aria-label", tab);
      visit(page, ".subtabs a");
    }
    visit(page, ".tabs a");
    visit(page, ".rail li a");
    page.locator(".brand").click();
    assertThat(page.locator("h1")).hasText("acme");
    visit(page, ".tabs a");
    assertThat(page.getByText("25.50")).isVisible();
    assertThat(page.getByLabel("Spend limit")).hasCount(0);
    page.navigate("/nodes");
    assertThat(page.locator("h1")).hasText("Page not found");
  }

  private static void visit(Page page, String links) {
    for (int i = 0, count = page.locator(links).count(); i < count; i++) {
      Locator link = page.locator(links).nth(i);
      link.click();
      assertThat(link).hasAttribute("aria-current", "page");
      assertThat(page.locator(".waiting")).hasCount(0);
      assertThat(page.locator("main").innerText()).doesNotContain("failed to render", "undefined", "NaN");
    }
  }

  private Page logIn(Chromium chromium, Map<String, String> credentials, List<String> failed) {
    Page page = chromium
        .visitor(new Browser.NewContextOptions().setViewportSize(1280, 860).setBaseURL(managerUrl()));
    assertThat(page.request().post("/api/v1/session", RequestOptions.create().setData(credentials))).isOK();
    page.onResponse(response -> {
      if (response.status() / 100 == 4) {
        failed.add(response.status() + " " + response.url());
      }
    });
    return page;
  }

  private String managerUrl() {
    return "http://127.0.0.1:" + cluster.processes().manager().setting("port");
  }

  /** Runs a command that must succeed, and returns its output. */
  private String pika(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    Screen screen = new Screen(new PrintWriter(out, true, StandardCharsets.UTF_8), new PrintWriter(err),
        Screen.TerminalTraits.NONE);
    Map<String, String> environment = Map.of("PIKA_MANAGER", managerUrl(), "PIKA_TOKEN",
        cluster.processes().adminToken(), "PIKA_TABLE_PASSWORD", PASSWORD);
    int exitCode = PikaCommand
        .create(new Surroundings(screen, environment, Path.of(""), Path.of(""), InputStream.nullInputStream(),
            out, _ -> null, "test"))
        .execute(line.split(" "));
    String printed = out.toString(StandardCharsets.UTF_8).strip();
    assertThat(exitCode).as("pika %s: %s%s", line, printed, err).isZero();
    return printed;
  }
}
