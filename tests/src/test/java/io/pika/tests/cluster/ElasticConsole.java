package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.pika.testkit.process.ServerlessCluster;
import java.util.Map;
import java.util.regex.Pattern;

/** The steps of {@link ServerlessConsoleIT} for scaling, revisions, regions and raft groups. */
record ElasticConsole(Page page, ServerlessCluster cluster) {
  /** The table must be active, and one compute node free. */
  void relocateAndScale(String table) {
    page.navigate("/tables/" + table + "/scaling");
    cluster.awaitIdleCompute();
    int writer = cluster.view(table).path("computeNode").asInt();
    submit(button("Relocate"), Map.of());
    ServerlessCluster.await("the table moves",
        () -> cluster.view(table).path("computeNode").asInt(writer) != writer);

    field("Units per node").fill("0.3");
    assertThat(button("Apply")).isDisabled();
    field("Units per node").fill("1.5");
    field("Readers").fill("1");
    button("Apply").click();
    assertThat(card("Compute nodes")).containsText(Pattern.compile("reader.*\\d ms"));
    assertThat(page.locator(".chart").first()).hasAttribute("aria-label", Pattern.compile("Capacity (?!0$)"));
    button("Session").click();
    button("Save").click();
    assertThat(page.getByText("Read consistency saved")).isVisible();
    assertThat(cluster.view(table).path("readConsistency").asString()).isEqualTo("session");
  }

  /** No node runs the new revision, so the one active table stays pending. */
  void rollOutAndBack() {
    page.navigate("/revisions");
    submit(button("Add revision"), Map.of("Name", "v2", "Image", "pika:v2"));
    submit(card("v2").getByText("Roll out"), Map.of("Percent of tenants", "100"));
    assertThat(card("Rollout progress")).containsText("0 of 1 active table");
    assertThat(card("Rules")).containsText("100%");
    submit(button("Roll back"), Map.of());
    assertThat(card("Rollout progress")).containsText("1 of 1 active table");
    submit(button("Delete"), Map.of());
    assertThat(card("v2")).hasCount(0);
  }

  void editRegions() {
    page.navigate("/regions");
    submit(button("Name this region"), Map.of("Name", "eu"));
    button("Add region").click();
    field("Name").fill("us");
    field("Gateways").fill("<b>nowhere");
    button("Save").click();
    assertThat(page.locator("dialog .trouble")).containsText("<b>nowhere is not host:port");
    submit(field("Gateways"), Map.of("Gateways", "127.0.0.1:" + cluster.gateway().clientPort()));
    submit(button("Set home region"), Map.of("Tenant", "us-*"));
    assertThat(cluster.api().get("/regions").good().at("/homes/0/region").asString()).isEqualTo("us");
    submit(card("Home regions").getByText("Delete"), Map.of());
    submit(card("Other regions").getByText("Delete"), Map.of());
    assertThat(card("Other regions")).containsText("No other regions");
  }

  /** A fence suspends every table. */
  void fenceTheRegion() {
    page.navigate("/regions");
    submit(button("Act as primary"), Map.of());
    submit(button("Fence"), Map.of());
    assertThat(card("Standby region")).containsText("fenced, read-only");
    assertThat(card("Standby region")).containsText("has every write");
    submit(button("Act as primary"), Map.of());
    submit(button("End this role"), Map.of());
    assertThat(card("Standby region")).containsText("A second cluster can follow");
  }

  void createRaftTable() {
    page.navigate("/tables/new");
    field("Name").fill("ledger");
    field("Log").selectOption("raft");
    field("Slots").selectOption("1");
    button("Create table").click();
    assertThat(card("Raft group 1")).containsText(Pattern.compile("healthy.*Term [1-9].*leader"));
    page.navigate("/nodes");
    assertThat(card("Raft group 1")).containsText("ledger");
  }

  private void submit(Locator opener, Map<String, String> fields) {
    opener.click();
    assertThat(page.locator("dialog")).isVisible();
    fields.forEach((label, value) -> field(label).fill(value));
    page.locator("dialog [type=submit]").click();
    assertThat(page.locator("dialog")).hasCount(0);
  }

  private Locator button(String name) {
    return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private Locator field(String label) {
    return page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
  }

  private Locator card(String title) {
    return page.getByRole(AriaRole.REGION, new Page.GetByRoleOptions().setName(title).setExact(true));
  }
}
