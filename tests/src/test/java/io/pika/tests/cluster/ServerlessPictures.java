package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Retakes the serverless screenshots of the docs from a real cluster under load. Its name keeps it out of the default test run; see
 * docs/console.md.
 */
final class ServerlessPictures {
  private static final String PASSWORD = "picture-secret";
  private static final int KEYS = 1000;

  @Test
  void twoBusyTablesAndOneSuspended() throws Exception {
    try (Chromium chromium = Chromium.start();
        ServerlessCluster cluster = ServerlessCluster
            .prepare(ServerlessCluster.layout().node("compute-3", "compute").node("compute-4", "compute"))
            .startAll();
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String table : List.of("staging", "shop", "sessions")) {
        cluster.createTable(table, Map.of("password", PASSWORD, "suspendAfter", "1h"));
        cluster.awaitIdleCompute();
        load(cluster, table, count -> count < KEYS);
      }
      cluster.suspend("staging");
      cluster.awaitIdleCompute();
      AtomicBoolean running = new AtomicBoolean(true);
      List<Future<Integer>> loads = Stream.of("shop", "shop", "shop", "sessions", "sessions")
          .map(table -> clients.submit(() -> load(cluster, table, _ -> running.get()))).toList();
      try {
        takeAll(chromium, cluster.processes());
      } finally {
        running.set(false);
      }
      for (Future<Integer> load : loads) {
        load.get();
      }
    }
  }

  /** Writes and reads keys through the gateway while {@code more} accepts the number of writes so far, and returns that number. */
  private static int load(ServerlessCluster cluster, String table, IntPredicate more) throws IOException {
    try (RespConnection client = TestCluster.connect(cluster.gateway(), table, PASSWORD)) {
      client.timeout(ServerlessCluster.TIMEOUT);
      int count = 0;
      for (; more.test(count); count++) {
        client.call("SET", "item:" + count, "x".repeat(500));
        client.call("GET", "item:" + count);
      }
      return count;
    }
  }

  private static void takeAll(Chromium chromium, TestCluster cluster) throws IOException {
    Page page = chromium.visitor(new Browser.NewContextOptions().setViewportSize(1280, 860)
        .setBaseURL("http://127.0.0.1:" + cluster.manager().setting("port")));
    page.request().post("/api/v1/session",
        RequestOptions.create().setData(Map.of("token", cluster.adminToken())));
    page.navigate("/serverless");
    assertThat(page.getByText("assigned")).hasCount(2);
    assertThat(page.getByText("2 / 2")).isVisible();
    take(page, "serverless", 586);
    page.navigate("/tables/shop");
    assertThat(page.locator(".page-head .badge")).hasText("active");
    take(page, "serverless-table", 590);
  }

  private static void take(Page page, String name, int height) throws IOException {
    assertThat(page.locator(".waiting")).hasCount(0);
    Files.write(Path.of("../docs/console", name + "-light.webp"),
        ConsolePictures.webp(page,
            page.screenshot(new Page.ScreenshotOptions().setClip(0, 0, 1280, height))));
  }
}
