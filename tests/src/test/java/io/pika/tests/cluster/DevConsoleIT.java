package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.pika.tests.launcher.DevServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The link to the console that {@code pika dev} prints. */
@EnabledOnOs(OS.LINUX) // needs GNU env
class DevConsoleIT {
  @Test
  void theLinkLogsInAndItsTokenIsInNoRequestedUrl(@TempDir Path temporary) throws Exception {
    try (Chromium browser = Chromium.start(); DevServer dev = DevServer.start(temporary)) {
      Page page = browser.visitor(new Browser.NewContextOptions());
      List<String> sent = new ArrayList<>();
      page.onRequest(request -> sent.add(request.url().replaceFirst("#.*", "") + " " + request.headers()));

      page.navigate(dev.variable("PIKA_MANAGER") + "/#token=pika_wrong");
      PlaywrightAssertions.assertThat(page.locator("main.login")).isVisible();
      page.navigate(dev.ready().path("console").asString());

      PlaywrightAssertions.assertThat(page.locator("nav").first()).isVisible();
      assertThat(String.valueOf(page.evaluate("fetch('/api/v1/session').then((reply) => reply.text())")))
          .contains("\"token\":\"pika-dev\"");
      assertThat(page.url()).doesNotContain("token");
      assertThat(sent).isNotEmpty().noneMatch(request -> request.contains(dev.variable("PIKA_TOKEN")));
      browser.assertNoComplaints();
    }
  }
}
