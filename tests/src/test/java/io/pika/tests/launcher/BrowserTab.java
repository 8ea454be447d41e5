package io.pika.tests.launcher;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ScreenshotAnimations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The steps that the console's tests repeat, on a desktop or a phone. */
record BrowserTab(Page page, Screen screen) {
  enum Screen {
    DESKTOP(1280, 860), PHONE(390, 844);

    final int width;
    final int height;

    Screen(int width, int height) {
      this.width = width;
      this.height = height;
    }
  }

  Locator button(String name) {
    return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Locator table(String name) {
    return page.getByRole(AriaRole.TABLE, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Locator withText(String selector, String text) {
    return page.locator(selector, new Page.LocatorOptions().setHasText(text));
  }

  Locator rows() {
    return page.locator(".elements tbody tr");
  }

  /** From the list, to which a phone has to return first. */
  void openKey(String key) {
    if (button("All keys").isVisible()) {
      button("All keys").click();
    }
    page.locator(".key-list code:text-is('" + key + "')").click();
    assertThat(page.locator(".key-view h2")).hasText(key);
    assertThat(page.locator(".key-view h2")).isInViewport();
  }

  void find(String text) {
    page.getByLabel("Find in this key").fill(text);
    button("Find").click();
  }

  void submit(String label, String text) {
    page.locator("dialog").getByLabel(label, new Locator.GetByLabelOptions().setExact(true)).fill(text);
    submit();
  }

  void submit() {
    page.locator("dialog [type=submit]").click();
    assertThat(page.locator("dialog")).hasCount(0);
  }

  void closeDialog() {
    button("Close").click();
    assertThat(page.locator("dialog")).hasCount(0);
  }

  byte[] download() throws IOException {
    return Files.readAllBytes(page.waitForDownload(button("Download")::click).path());
  }

  /** Checks that the page has loaded and is no wider than the screen. {@code -Dpika.screenshots=DIR} also saves a picture of it. */
  void checkLayout(String name) {
    assertThat(page.locator("main h1")).isVisible();
    assertThat(page.locator(".waiting")).hasCount(0);
    String directory = System.getProperty("pika.screenshots");
    if (directory != null) {
      page.screenshot(new Page.ScreenshotOptions().setAnimations(ScreenshotAnimations.DISABLED)
          .setPath(Path.of(directory, name + "-" + screen.width + ".png")));
    }
    assertThat(page.locator("main").innerText()).doesNotContain("failed to render", "undefined", "NaN");
    assertThat(page.evaluate("document.documentElement.scrollWidth")).as(name).isEqualTo(screen.width);
  }
}
