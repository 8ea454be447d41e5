package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.RequestOptions;
import com.microsoft.playwright.options.SelectOption;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Retakes the screenshots of the docs from a cluster under load. Its name keeps it out of the default test run. */
final class ConsolePictures {
  private static final String PASSWORD = "picture-secret";
  private static final int WIDTH = 1280;
  private static final int HEIGHT = 860;
  /** Long enough for the charts to have a line. */
  private static final int LOAD_MS = 45_000;

  @Test
  void classicAndServerlessTablesUnderLoad() throws Exception {
    try (Chromium chromium = Chromium.start();
        ServerlessCluster cluster = ServerlessCluster
            .prepare(ServerlessCluster.layout().node("compute-3", "compute").node("compute-4", "compute"))
            .withDedicatedCompute()
            .startAll();
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      cluster.api().post("/tables?wait=60",
          Map.of("name", "catalog", "slots", 256, "replicas", 2, "password", PASSWORD)).good();
      for (String table : List.of("staging", "shop", "sessions")) {
        cluster.createTable(table, Map.of("password", PASSWORD, "suspendAfter", "1h"));
        cluster.awaitIdleCompute();
        load(cluster, table, count -> count < 100);
      }
      cluster.suspend("staging");
      cluster.awaitIdleCompute();
      AtomicBoolean running = new AtomicBoolean(true);
      List<Future<Integer>> loads = Stream.of("shop", "sessions", "catalog")
          .map(table -> clients.submit(() -> load(cluster, table, _ -> running.get()))).toList();
      try {
        Page page = open(chromium, cluster.processes(), ColorScheme.LIGHT);
        page.waitForTimeout(LOAD_MS);
        takeOperations(page);
        takeData(page);
        take(visit(open(chromium, cluster.processes(), ColorScheme.DARK), "/"), "overview-dark");
      } finally {
        running.set(false);
      }
      for (Future<Integer> load : loads) {
        load.get();
      }
    }
  }

  /** Writes and reads keys through the gateway while {@code more} accepts the number of rounds so far, and returns that number. */
  private static int load(ServerlessCluster cluster, String table, IntPredicate more) throws IOException {
    try (RespConnection client = TestCluster.connect(cluster.gateway(), table, PASSWORD)) {
      client.timeout(ServerlessCluster.TIMEOUT);
      client.call("HSET", "cart:1042", "currency", "EUR", "items", "[{\"sku\":\"A-17\",\"count\":2}]",
          "total", "39.80");
      client.call("EXPIRE", "cart:1042", "86400");
      client.call("ZADD", "bestsellers", "412", "A-17", "380", "B-02");
      client.call("RPUSH", "checkout:queue", "1042");
      client.call("SADD", "categories", "books", "games");
      int count = 0;
      for (; more.test(count); count++) {
        client.call("SET", "item:" + count % 40, "x".repeat(500));
        client.call("GET", "item:7");
      }
      return count;
    }
  }

  private static Page open(Chromium chromium, TestCluster cluster, ColorScheme scheme) {
    Page page = chromium
        .visitor(new Browser.NewContextOptions().setViewportSize(WIDTH, HEIGHT).setColorScheme(scheme)
            .setTimezoneId("UTC").setBaseURL("http://127.0.0.1:" + cluster.manager().setting("port")));
    page.request().post("/api/v1/session",
        RequestOptions.create().setData(Map.of("token", cluster.adminToken())));
    return page;
  }

  private static void takeOperations(Page page) throws IOException {
    take(visit(page, "/"), "overview-light");
    take(visit(page, "/serverless"), "serverless-light");
    take(visit(page, "/tables/shop"), "serverless-table-light");
    take(visit(page, "/nodes"), "nodes-light");
    take(visit(page, "/keys"), "keys-light");
    take(visit(page, "/tables/catalog/slots"), "slots-light");
    Locator form = page.locator(".side form");
    form.getByLabel("Slots").fill("0-21,100-121,200-221");
    form.locator("select").selectOption(new SelectOption().setIndex(3));
    form.locator("button[type=submit]").click();
    assertThat(page.locator("dialog .plan")).isVisible();
    take(page, "move-light");
  }

  private static void takeData(Page page) throws IOException {
    visit(page, "/tables/shop/data").locator(".key-list").getByText("cart:1042").click();
    assertThat(page.locator(".elements")).containsText("39.80");
    take(page, "data-light");
    take(visit(page, "/tables/shop/connect"), "connect-light");
  }

  private static Page visit(Page page, String path) {
    page.navigate(path);
    assertThat(page.locator("main h1")).isVisible();
    return page;
  }

  private static void take(Page page, String name) throws IOException {
    assertThat(page.locator(".waiting")).hasCount(0);
    page.waitForTimeout(1500);
    Files.write(Path.of("../docs/console", name + ".webp"), webp(page, page.screenshot()));
  }

  /** The browser writes WebP, which is a quarter of PNG; Java does not. */
  private static byte[] webp(Page of, byte[] png) {
    Page page = of.context().newPage();
    Object url = page.evaluate("""
        async (png) => {
          const picture = await createImageBitmap(await (await fetch('data:image/png;base64,' + png)).blob());
          const canvas = document.createElement('canvas');
          [canvas.width, canvas.height] = [picture.width, picture.height];
          canvas.getContext('2d').drawImage(picture, 0, 0);
          return canvas.toDataURL('image/webp', 0.85);
        }""", Base64.getEncoder().encodeToString(png));
    page.close();
    String text = Objects.requireNonNull(url).toString();
    return Base64.getDecoder().decode(text.substring(text.indexOf(',') + 1));
  }
}
