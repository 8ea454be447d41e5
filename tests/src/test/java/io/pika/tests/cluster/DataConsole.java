package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.util.List;

/**
 * Steps in the data browser and the command line, on a table's page.
 *
 * @param client checks what the pages have stored
 */
record DataConsole(Page page, RespConnection client) {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final List<String> TYPES = List.of("string", "hash", "list", "set", "zset", "stream");

  void open(String tab) {
    page.locator(".tabs").getByText(tab, new Locator.GetByTextOptions().setExact(true)).click();
  }

  private Locator button(String name) {
    return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private Locator field(String label) {
    return page.locator("dialog").getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
  }

  private void submit() {
    page.locator("dialog [type=submit]").click();
    assertThat(page.locator("dialog")).hasCount(0);
  }

  void addAndEditAKeyOfEachType() throws IOException {
    for (String type : TYPES) {
      button("New key").click();
      field("Name").fill(type + MARKUP);
      field("Type").selectOption(type);
      field("TTL in seconds").fill("5000");
      fillElement(type, "first");
      submit();
      assertThat(page.locator(".key-view h2")).hasText(type + MARKUP);
      edit(type);
      assertThat(client.call("TTL", type + MARKUP).number()).isBetween(4000L, 5000L);
    }
    assertThat(client.call("GET", "string" + MARKUP).text()).isEqualTo("{\n  \"id\": 9007199254740993\n}");
    assertThat(client.call("HGET", "hash" + MARKUP, "second").text()).isEqualTo(MARKUP + "second");
    assertThat(client.call("HLEN", "hash" + MARKUP).number()).isOne();
    assertThat(client.call("LINDEX", "list" + MARKUP, "0").text()).isEqualTo(MARKUP + "second");
    assertThat(client.call("SMEMBERS", "set" + MARKUP).items().getFirst().text())
        .isEqualTo(MARKUP + "second");
    assertThat(client.call("ZSCORE", "zset" + MARKUP, MARKUP + "second").text()).isEqualTo("6");
    assertThat(client.call("XRANGE", "stream" + MARKUP, "-", "+").toString()).contains("second")
        .doesNotContain("first");
    assertThat(page.locator("main img")).hasCount(0);
  }

  private void fillElement(String type, String word) {
    if (type.equals("hash") || type.equals("stream")) {
      field("Field").fill(word);
    } else if (type.equals("zset")) {
      field("Score").fill(Integer.toString(word.length()));
    }
    field("Value").fill(MARKUP + word);
  }

  private void edit(String type) {
    if (type.equals("string")) {
      assertThat(page.locator(".key-view textarea")).hasValue(MARKUP + "first");
      page.locator(".key-view textarea").fill("{\"id\":9007199254740993}");
      button("Format JSON").click();
      button("Save").click();
      assertThat(page.getByText("Value saved")).isVisible();
      return;
    }
    assertThat(page.locator(".elements")).containsText(MARKUP + "first");
    button(type.equals("stream") ? "Add element" : "Edit").click();
    fillElement(type, "second");
    submit();
    assertThat(page.locator(".elements")).containsText(MARKUP + "second");
    if (type.equals("stream")) {
      button("Remove").first().click();
      submit();
    }
    assertThat(page.locator(".elements tbody tr")).hasCount(1);
  }

  void editBinaryDataAndDeleteIt() throws IOException {
    client.call("EVAL", "redis.call('SET', 'bin\\255', '\\0\\254')", "0");
    page.getByLabel("Pattern").fill("bin*");
    button("Search").click();
    page.locator(".key-list").getByText("bin\\xff").click();
    assertThat(page.locator(".key-view textarea")).hasValue("00 fe");
    page.locator(".key-view textarea").fill("00 fe ff");
    button("Save").click();
    assertThat(page.locator(".key-view .facts")).containsText("3 B");
    button("Delete key").click();
    submit();
    assertThat(page.getByText("No keys match")).isVisible();
  }

  void addSearchAndEditJson() throws IOException {
    client.call("FT.CREATE", MARKUP, "ON", "JSON", "SCHEMA", "$.text", "AS", "text", "TEXT");
    button("New key").click();
    field("Name").fill("doc");
    field("Type").selectOption("ReJSON-RL");
    field("Value").fill("{\"text\":\"lamps\"}");
    submit();
    button("By index").click();
    assertThat(page.getByText("Documents: 1. Failures: 0. Indexed: 100%. Fields: @text TEXT")).isVisible();
    page.getByLabel("Query").fill("@text:lamp");
    button("Search").click();
    page.locator(".key-list").getByText("doc").click();
    button("Raw").click();
    assertThat(page.locator(".key-view textarea")).hasValue("{\n  \"text\": \"lamps\"\n}");
    page.locator(".key-view textarea").fill("{\"text\": \"desk\"}");
    button("Save").click();
    assertThat(page.locator(".key-view .facts")).containsText("15 B");
    button("Search").click();
    assertThat(page.getByText("No keys match")).isVisible();
    assertThat(page.locator("main img")).hasCount(0);
    client.call("FT.DROPINDEX", MARKUP, "DD");
  }

  void flushInTheCommandLine() {
    open("Command line");
    Locator prompt = page.locator(".prompt input");
    prompt.fill("ECHO \"" + MARKUP + "\"");
    prompt.press("Enter");
    assertThat(page.locator(".transcript pre").last()).containsText("\n\"" + MARKUP + "\"");
    prompt.press("ArrowUp");
    assertThat(prompt).hasValue("ECHO \"" + MARKUP + "\"");
    prompt.fill("flusha");
    assertThat(page.locator("main .hint").last()).hasText("FLUSHALL");
    prompt.press("Tab");
    prompt.press("Enter");
    submit();
    assertThat(page.locator(".transcript pre").last()).containsText("OK");
    open("Data");
    assertThat(page.getByText("No keys match")).isVisible();
  }

  /** After the flush. Returns the time that the restore form has chosen. */
  String findTheMomentBeforeTheFlush() {
    open("Restore");
    button("Find flushes").click();
    button("Just before this").last().click();
    assertThat(page.locator(".changes")).containsText("undone");
    assertThat(page.locator(".changes tbody tr").last()).containsText("Flushed all keys");
    return page.locator("main form input").first().inputValue();
  }

  void browseThePast(String time) {
    open("Data");
    button("Past").click();
    page.getByLabel("As of").fill(time);
    button("Show the past").click();
    assertThat(page.locator(".key-list li")).hasCount(TYPES.size() + 1);
    page.locator(".key-list").getByText("string" + MARKUP).click();
    button("Show history").click();
    assertThat(page.locator(".changes")).containsText(MARKUP + "first");
    assertThat(page.locator("main img")).hasCount(0);
    page.locator(".changes tr", new Page.LocatorOptions().setHasText("first")).first().getByText("View")
        .click();
    assertThat(page.locator(".key-view textarea")).hasValue(MARKUP + "first");
    assertThat(button("Save").or(button("New key")).or(button("Delete key"))).hasCount(0);
    button("Back to now").click();
    assertThat(page.getByText("No keys match")).isVisible();
  }

  void assertTheKeysAreBack() {
    open("Data");
    assertThat(page.locator(".key-list li")).hasCount(TYPES.size() + 1);
  }

  void createAndRevokeAToken() throws IOException {
    open("Connect");
    page.getByLabel("Name").fill("web");
    button("Create token").click();
    assertThat(page.locator(".connection").nth(1)).containsText("REDIS_URL=redis://acme%2Fweb%403:pika_");
    button("Python").click();
    assertThat(page.locator(".connection").last()).containsText("from_url(\"redis://acme%2Fweb%403:pika_");
    button("Revoke").click();
    submit();
    assertThat(page.locator(".token-list li")).hasCount(0);
    assertThat(client.call("ACL", "USERS").items()).hasSize(1);
  }
}
