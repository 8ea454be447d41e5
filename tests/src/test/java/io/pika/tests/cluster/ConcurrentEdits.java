package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** Edits in the data browser of keys that a client changes after the page has shown them. */
record ConcurrentEdits(Page page, RespConnection client) {
  private static final String GONE = "does not exist any more";

  void createKeys() throws IOException {
    for (String command : List.of("SET string old", "JSON.SET json $ \"old\"", "HSET hash f old",
        "HEXPIRE hash 3000 FIELDS 1 f", "RPUSH list old", "SADD set old other", "ZADD zset 1 old")) {
      call(command);
      call("EXPIRE " + command.split(" ", -1)[1] + " 5000");
    }
  }

  void saveTexts() throws IOException {
    open("string");
    saveText("old", "SET string theirs KEEPTTL", "mine");
    prompt("theirs").getByText("Cancel").click();
    assertThat(page.getByText("Nothing was changed")).isVisible();
    assertThat(call("GET string").text()).isEqualTo("theirs");
    button("Save").click();
    overwrite("theirs");
    assertThat(page.locator(".key-view .facts")).containsText("4 B");
    assertThat(call("GET string").text()).isEqualTo("mine");
    assertKeepsTtl("string");

    open("json");
    button("Raw").click();
    saveText("\"old\"", "JSON.SET json $ \"theirs\"", "\"mine\"");
    overwrite("theirs");
    assertThat(page.locator(".key-view .facts")).containsText("6 B");
    assertThat(call("JSON.GET json").text()).isEqualTo("\"mine\"");
    assertKeepsTtl("json");
  }

  private void saveText(String shown, String clientsWrite, String typed) throws IOException {
    assertThat(page.locator(".key-view textarea")).hasValue(shown);
    call(clientsWrite);
    page.locator(".key-view textarea").fill(typed);
    button("Save").click();
  }

  void editElements() throws IOException {
    editElement("list", "LSET list 0 theirs", "theirs");
    assertThat(call("LINDEX list 0").text()).isEqualTo("mine");
    editElement("set", "SREM set old", GONE);
    assertThat(call("SISMEMBER set mine").number()).isOne();
    editElement("zset", "ZADD zset 77 old", "77");
    assertThat(call("ZSCORE zset mine").text()).isEqualTo("1");
    editElement("hash", "HSETEX hash KEEPTTL FIELDS 1 f theirs", "theirs");
    assertThat(call("HGET hash f").text()).isEqualTo("mine");
    assertFieldKeepsTtl("f");
  }

  private void editElement(String key, String clientsWrite, String told) throws IOException {
    open(key);
    page.locator(".elements tr", new Page.LocatorOptions().setHasText("old")).getByText("Edit").click();
    call(clientsWrite);
    field("Value").fill("mine");
    submit();
    overwrite(told);
    assertThat(page.locator(".elements")).containsText("mine");
    assertKeepsTtl(key);
  }

  /** In the hash, which is open. */
  void renameAddAndRemoveFields() throws IOException {
    button("Edit").click();
    field("Field").fill("renamed");
    submit();
    assertThat(page.locator(".elements")).containsText("renamed");
    assertFieldKeepsTtl("renamed");

    button("Add element").click();
    call("HSET hash added theirs");
    field("Field").fill("added");
    field("Value").fill("second");
    submit();
    overwrite("theirs");
    assertThat(page.locator(".elements")).containsText("second");

    page.locator(".elements tr", new Page.LocatorOptions().setHasText("added")).getByText("Remove").click();
    call("HSET hash added again");
    submit();
    overwrite("again");
    assertThat(call("HLEN hash").number()).isOne();
  }

  void setTtlAndDelete() throws IOException {
    open("string");
    Locator facts = page.locator(".key-view .facts");
    String withOldTtl = Objects.requireNonNull(facts.textContent());
    button("Set TTL").click();
    call("PERSIST string");
    field("TTL in seconds").fill("900");
    submit();
    overwrite("The TTL has changed");
    assertThat(call("TTL string").number()).isBetween(1L, 900L);
    // The page reloads the key, and must not see the client's next write.
    assertThat(facts).not().hasText(withOldTtl);

    button("Delete key").click();
    call("SET string a-longer-value");
    submit();
    overwrite("now 14");
    assertThat(call("EXISTS string").number()).isZero();
  }

  private RespValue call(String command) throws IOException {
    RespValue reply = client.call(command.split(" ", -1));
    assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
    return reply;
  }

  private void assertKeepsTtl(String key) throws IOException {
    assertThat(call("TTL " + key).number()).as(key).isBetween(4000L, 5000L);
  }

  private void assertFieldKeepsTtl(String field) throws IOException {
    assertThat(call("HTTL hash FIELDS 1 " + field).items().getFirst().number()).isBetween(2000L, 3000L);
  }

  private void open(String key) {
    page.locator(".key-list code:text-is('" + key + "')").click();
    assertThat(page.locator(".key-view h2")).hasText(key);
  }

  private Locator button(String name) {
    return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private Locator field(String label) {
    return page.locator("dialog").getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
  }

  private void submit() {
    page.locator("dialog [type=submit]").click();
  }

  private Locator prompt(String told) {
    Locator prompt = page.locator("dialog",
        new Page.LocatorOptions().setHasText("differs from what you saw"));
    assertThat(prompt).containsText(told);
    return prompt;
  }

  private void overwrite(String told) {
    prompt(told).getByText("Apply anyway").click();
    assertThat(page.locator("dialog")).hasCount(0);
  }
}
