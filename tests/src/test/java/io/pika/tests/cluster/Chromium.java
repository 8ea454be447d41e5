package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The system's Chromium, driven by Playwright with the system's Node.js: nothing is downloaded. Whatever pages complain of, a
 * script that failed or something that their security policy refused, is kept and must be nothing.
 */
public final class Chromium implements AutoCloseable {
  /** A busy machine starts a browser in twenty seconds. */
  private static final int PATIENCE_MS = Integer.getInteger("pika.browser.timeoutMs", 60_000);
  private static final List<String> ARGUMENTS = List.of("--no-sandbox", "--disable-gpu", "--disable-quic",
      "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
      "--disable-dev-shm-usage");

  private final Playwright playwright;
  private final Browser browser;
  private final List<String> complaints = new ArrayList<>();

  private Chromium(Playwright playwright, Browser browser) {
    this.playwright = playwright;
    this.browser = browser;
  }

  /** Skips the test, and says why, where there is no browser or the console was not built. */
  public static Chromium start() {
    assumeThat(Chromium.class.getResource("/console/index.html"))
        .as("the console was not built: it needs Node.js 26 and npm").isNotNull();
    Optional<Path> program = Stream.of("chromium", "chromium-browser", "google-chrome").map(Chromium::onPath)
        .flatMap(Optional::stream).findFirst();
    assumeThat(program).as("Chromium is not installed; docs/testing.md says how to install it").isPresent();
    Playwright playwright = Playwright.create(new Playwright.CreateOptions().setEnv(
        Map.of("PLAYWRIGHT_NODEJS_PATH", onPath("node").orElseThrow().toString(),
            "PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MS);
    Browser browser = playwright.chromium().launch(new BrowserType.LaunchOptions()
        .setExecutablePath(program.orElseThrow()).setArgs(ARGUMENTS).setTimeout(PATIENCE_MS));
    return new Chromium(playwright, browser);
  }

  static Optional<Path> onPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(folder -> Path.of(folder, program)).filter(Files::isExecutable).findFirst();
  }

  /** A page of a visitor who has been nowhere yet. */
  public Page visitor(Browser.NewContextOptions options) {
    BrowserContext context = browser.newContext(options.setLocale("en-US"));
    context.setDefaultTimeout(PATIENCE_MS);
    Page page = context.newPage();
    page.onPageError(complaints::add);
    page.onConsoleMessage(message -> {
      if (message.text().contains("Content Security Policy")) {
        complaints.add(message.text());
      }
    });
    page.onDialog(dialog -> {
      complaints.add("a script opened a dialog: " + dialog.message());
      dialog.dismiss();
    });
    return page;
  }

  public void assertNoComplaints() {
    assertThat(complaints).isEmpty();
  }

  @Override
  public void close() {
    browser.close();
    playwright.close();
  }
}
