package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Mouse;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.testkit.process.FreePort;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Takes the pictures of docs/console.md anew, of the made-up cluster in dashboard-web, whose clock stands still. Its name keeps it
 * out of the everyday tests: {@code -Dit.test=ConsolePictures}.
 */
class ConsolePictures {
  private static final String NOW = "2026-12-01T10:20:00Z";
  private static final Path PROGRAM = Path.of("../dashboard-web/src/demo/manager.js");
  private static final Path FOLDER = Path.of("../docs/console");
  private static final int WIDTH = 1280;
  private static final int HEIGHT = 860;

  /** What is done on a page before its picture is taken. */
  private record Shot(String name, String path, Consumer<Page> before) {
    Shot(String name, String path) {
      this(name, path, page -> {});
    }
  }

  private static final List<Shot> SHOTS = List.of(new Shot("overview", "/"), new Shot("nodes", "/nodes"),
      new Shot("slots", "/tables/shop/slots"),
      new Shot("move", "/tables/sessions/slots", ConsolePictures::planAMove),
      new Shot("keys", "/keys"));

  @Test
  void mainPagesWithSampleData() throws Exception {
    int port = FreePort.any();
    Process manager = new ProcessBuilder(Chromium.onPath("node").orElseThrow().toString(), PROGRAM.toString(),
        "--port", Integer.toString(port), "--at", NOW).redirectErrorStream(true).start();
    try (BufferedReader said = manager.inputReader(); Chromium chromium = Chromium.start()) {
      Objects.requireNonNull(said.readLine(), "the made-up manager did not start");
      Files.createDirectories(FOLDER);
      Page page = open(chromium, port, ColorScheme.LIGHT, WIDTH, HEIGHT);
      login(page);
      for (Shot shot : SHOTS) {
        take(page, ColorScheme.LIGHT, shot);
      }
      Page dark = open(chromium, port, ColorScheme.DARK, WIDTH, HEIGHT);
      login(dark);
      take(dark, ColorScheme.DARK, SHOTS.getFirst());
    } finally {
      manager.destroy();
    }
  }

  private static Page open(Chromium chromium, int port, ColorScheme scheme, int width, int height) {
    Page page = chromium.visitor(new Browser.NewContextOptions().setBaseURL("http://127.0.0.1:" + port)
        .setColorScheme(scheme).setViewportSize(width, height).setTimezoneId("UTC"));
    page.clock().setFixedTime(NOW);
    page.request().delete("/api/v1/session"); // the made-up manager has one for everybody
    return page;
  }

  private static void login(Page page) {
    page.request().post("/api/v1/session", RequestOptions.create().setData(Map.of("account", "ann")));
  }

  private static void take(Page page, ColorScheme scheme, Shot shot) throws IOException {
    page.navigate(shot.path());
    assertThat(page.locator("main h1")).isVisible();
    assertThat(page.locator(".waiting")).hasCount(0);
    page.waitForLoadState();
    shot.before().accept(page);
    page.waitForTimeout(1500);
    byte[] picture = page.screenshot();
    String name = shot.name() + "-" + scheme.name().toLowerCase(Locale.ROOT) + ".webp";
    Files.write(FOLDER.resolve(name), webp(page, picture));
  }

  /** The browser writes WebP, which is a quarter of PNG; Java does not. */
  static byte[] webp(Page of, byte[] png) {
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
    String text = url.toString();
    return Base64.getDecoder().decode(text.substring(text.indexOf(',') + 1));
  }

  private static void planAMove(Page page) {
    BoundingBox slots = page.locator("canvas.choice").boundingBox();
    Mouse mouse = page.mouse();
    mouse.move(slots.x + 100, slots.y + 30);
    mouse.down();
    mouse.move(slots.x + 300, slots.y + 50);
    mouse.up();
    Locator form = page.locator(".side form");
    form.locator("select").selectOption("4");
    form.locator("button[type=submit]").click();
    assertThat(page.locator("dialog .plan")).isVisible();
  }
}
