package io.pika.manager.rest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.pika.core.model.AttachmentKind;
import io.pika.core.rpc.TableDescriptor;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.DescriptorPublisher;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskRunner;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.monitoring.status.ServerlessAlerts;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.plan.Alert;
import io.pika.manager.rest.FakeStorage;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Branches, descriptors and recovery in a real manager, against a fake storage server. */
final class BranchAndRecoveryApiTest {
  private final FakeStorage storage = new FakeStorage();
  private final ServerlessFixture cluster = new ServerlessFixture(storage.address());
  private final Term term = cluster.server.term();
  private final List<Workers<?>> workers;

  BranchAndRecoveryApiTest() throws Exception {
    NodeChannels channels = cluster.server.channels;
    workers = List.of(
        new Workers<>("tasks", () -> term, new TaskRunner(new BranchTasks(channels).byKind())),
        new Workers<>("descriptors", () -> term, new DescriptorPublisher(channels)));
    workers.forEach(Workers::start);
  }

  @AfterEach
  void stop() {
    workers.forEach(Workers::close);
    cluster.close();
    storage.close();
  }

  @Test
  void aBranchInheritsUsersAndSettingsAndStartsAboveTheSourcesEpoch() throws Exception {
    ok("PUT", "/tables/shop/users/ann", "{'rules':['+get'],'password':'ann-secret'}");
    ok("PUT", "/tables/shop/retention", "{'retention':'2 weeks'}");
    JsonNode job = ok("POST", "/tables/shop/branches?wait=15", "{'name':'copy','at':'10m'}");

    assertThat(job.at("/result/at").asString()).isEqualTo("2027-01-15T07:50:00Z");
    assertThat(table("copy").epoch()).isEqualTo(8);
    assertThat(table("copy").passwordHash()).isEqualTo(cluster.shop().passwordHash());
    assertThat(cluster.get("/tables/copy").toString())
        .contains("\"state\":\"ready\"", "\"keys\":42", "\"retention\":\"14d\"", "\"source\":\"shop\"");
    assertThat(cluster.get("/tables/copy/users").findValuesAsString("name")).contains("ann");
    assertThat(cluster.get("/tables/shop/timeline").findValuesAsString("name")).containsExactly("copy");
    assertThat(cluster.get("/audit").findValuesAsString("action")).contains("branch-table", "set-retention");
  }

  @Test
  void theTreeKeepsADroppedParent() throws Exception {
    ok("POST", "/tables/shop/branches?wait=15", "{'name':'left'}");
    ok("POST", "/tables/shop/branches?wait=15", "{'name':'right'}");
    ok("POST", "/tables/left/branches?wait=15", "{'name':'leaf','password':'other-secret'}");
    ok("DELETE", "/tables/shop?wait=15", "");

    JsonNode tree = cluster.get("/tables/leaf/branches");
    assertThat(tree.findValuesAsString("name")).containsExactly("shop", "left", "right", "leaf");
    assertThat(tree.findValuesAsString("dropped")).containsExactly("true", "false", "false", "false");
    assertThat(table("leaf").passwordHash()).isNotEmpty().isNotEqualTo(table("left").passwordHash());
  }

  @Test
  void aRefusedRequestLeavesNothingBehind() throws Exception {
    for (String at : List.of("61m", "2027-01-15T08:00:01Z", "1970-01-01")) {
      assertThat(
          refused("outside_window", "POST", "/tables/shop/branches", "{'name':'copy','at':'" + at + "'}"))
          .endsWith("2027-01-15T07:00:00Z to 2027-01-15T08:00:00Z");
    }
    refused("table_exists", "POST", "/tables/shop/branches", "{'name':'shop'}");
    refused("invalid_name", "POST", "/tables/shop/branches", "{'name':'a b'}");
    refused("invalid_retention", "PUT", "/tables/shop/retention", "{'retention':'366d'}");
    refused("invalid_field", "POST", "/tables", "{'name':'classic','retention':'1h'}");

    assertThat(term.state().tables()).hasSize(1);
    assertThat(term.state().jobs()).hasSize(1);
  }

  @Test
  void anOutageDelaysABranchAndProtectsItsSource() throws Exception {
    long job = stalledBranch();

    assertThat(cluster.get("/tables/copy").at("/job/id").asLong()).isEqualTo(job);
    refused("table_not_ready", "POST", "/tables/copy/wake", "");
    refused("table_in_use", "DELETE", "/tables/shop", "");
    storage.writes = Status.OK;
    assertThat(cluster.get("/jobs/" + job + "?wait=15").get("status").asString()).isEqualTo("done");
  }

  @Test
  void aCancelledOrFailedBranchIsDropped() throws Exception {
    long cancelled = stalledBranch();
    ok("POST", "/jobs/" + cancelled + "/cancel", "");
    storage.writes = Status.DATA_LOSS.withDescription("a.pack is missing");
    JsonNode failed = ok("POST", "/tables/shop/branches?wait=15", "{'name':'copy'}");

    assertThat(cluster.get("/jobs/" + cancelled).get("status").asString()).isEqualTo("cancelled");
    assertThat(failed.get("error").asString()).isEqualTo("a.pack is missing");
    await(() -> term.state().tables().size() == 1 && term.state().runningJobs().isEmpty());
  }

  @Test
  void theDescriptorCatchesUpAfterAnOutageAndIgnoresWakes() throws Exception {
    await(() -> !cluster.shop().needsDescriptor());
    storage.writes = Status.UNAVAILABLE;
    cluster.activate();
    assertThat(cluster.shop().needsDescriptor()).isFalse();
    ok("PUT", "/tables/shop/users/ann", "{'rules':['+get'],'password':'ann-secret'}");
    assertThat(cluster.shop().needsDescriptor()).isTrue();
    long beforeRename = term.feed().version();
    ok("POST", "/tables/shop/rename?wait=15", "{'name':'store'}");
    term.submit(new ServerlessRequest.DescriptorPublished(table("store").id(), beforeRename)).join();
    assertThat(ServerlessAlerts.of(term.state(), ServerlessStatus.of(term))).extracting(Alert::code)
        .contains(Alert.Code.DESCRIPTOR_OUTDATED);

    storage.writes = Status.OK;
    await(() -> !table("store").needsDescriptor());
    assertThat(storage.descriptors).containsEntry(table("store").id(),
        Descriptors.of(term, table("store").id()));
  }

  @Test
  void recoverySkipsWhatNeedsADecisionAndIsRepeatable() throws Exception {
    storage.store("old/1/", described("cart").setBlocked(true));
    storage.store("old/2/", described("shop"));
    storage.store("old/3/", described("newer").setFormatVersion(2));
    storage.store("old/4/", described("twice"));
    storage.store("other/4/", described("twice"));
    storage.store(cluster.shop().asServerless().storage().prefix(), described("shop"));
    refused("table_exists", "POST", "/recovery", "{'tables':['cart','shop']}");
    refused("ambiguous_table", "POST", "/recovery", "{'tables':['twice']}");
    refused("not_recoverable", "POST", "/recovery", "{'tables':['old/3/']}");
    assertThat(term.state().tables()).hasSize(1);

    for (int round = 0; round < 2; round++) {
      assertThat(recover("{}")).containsExactly("damaged", "recovered", "name-taken", "name-taken",
          "name-taken");
    }
    assertThat(recover("{'tables':['shop'],'as':'old-shop'}")).containsExactly("recovered");
    assertThat(term.state().tablesByName()).containsOnlyKeys("shop", "cart", "old-shop");
    assertThat(table("cart").blocked()).isTrue();
  }

  @Test
  void aRecoveredTableStaysDroppedUnlessItsPrefixIsGiven() throws Exception {
    TableDescriptor.Builder cart = described("cart");
    for (int user = 0; user < 200; user++) {
      cart.addAttachmentsBuilder().setKind("user").setName("user" + user);
    }
    storage.store("old/1/", cart);
    recover("{}");
    assertThat(term.state().attachments(table("cart").id(), AttachmentKind.USER)).hasSize(200);
    ok("DELETE", "/tables/cart?wait=15", "");

    assertThat(recover("{}")).containsExactly("superseded");
    refused("not_recoverable", "POST", "/recovery", "{'tables':['cart']}");
    refused("not_recovered", "DELETE", "/recovery?prefix=old/1/", "");
    assertThat(recover("{'tables':['old/1']}")).containsExactly("recovered");
    ok("DELETE", "/recovery?prefix=old/1/&wait=15", "");
    assertThat(storage.bucket).isEmpty();
  }

  @Test
  void aRecoveredTableIsRecoveredOnceMoreUnderANewName() throws Exception {
    storage.store("old/1/", described("cart"));
    recover("{}");

    for (int round = 0; round < 2; round++) {
      JsonNode again = ok("POST", "/recovery?wait=15", "{'tables':['cart'],'as':'again'}");
      assertThat(again.at("/tables/0/table").asString()).isEqualTo("again");
      assertThat(term.state().tablesByName()).containsOnlyKeys("shop", "cart", "again");
    }
    refused("table_exists", "POST", "/recovery", "{'tables':['cart'],'as':'shop'}");
  }

  @Test
  void aTableThatCannotBeReadDoesNotCountAsRecovered() throws Exception {
    storage.store("old/1/", described("cart"));
    recover("{}");
    storage.writes = Status.DATA_LOSS.withDescription("a.pack is missing");

    assertThat(recover("{}")).containsExactly("damaged");
    assertThat(recover("{'tables':['cart'],'as':'again'}")).containsExactly("failed");
    assertThat(refused("not_recovered", "DELETE", "/recovery?prefix=old/1/", ""))
        .contains("a.pack is missing");
  }

  @Test
  void anAnswerWithoutACheckDoesNotCountAsOne() throws Exception {
    storage.store("old/1/", described("cart"));
    recover("{}");
    storage.checks = false;

    assertThat(refused("storage_unavailable", "DELETE", "/recovery?prefix=old/1/", "")).contains("too old");
    assertThat(storage.bucket).containsKey("old/1/");
  }

  @Test
  void aPrefixWithNewerWritesThanItsRecoveredTableIsDeletedOnlyByForce() throws Exception {
    storage.store("old/1/", described("cart"));
    recover("{}");
    storage.bucket.computeIfPresent("old/1/", (_, table) -> table.toBuilder()
        .setState(table.getState().toBuilder().setTimeMs(table.getState().getTimeMs() + 1)).build());

    assertThat(refused("not_recovered", "DELETE", "/recovery?prefix=old/1/", "")).contains("newer writes");
    ok("DELETE", "/recovery?prefix=old/1/&force=true&wait=15", "");
    assertThat(storage.bucket).isEmpty();
  }

  private long stalledBranch() throws Exception {
    storage.writes = Status.UNAVAILABLE.withDescription("the store is down");
    long id = ok("POST", "/tables/shop/branches", "{'name':'copy'}").get("id").asLong();
    await(() -> Objects.requireNonNull(term.state().job(id)).task().waiting().contains("the store is down"));
    return id;
  }

  private List<String> recover(String body) throws Exception {
    return ok("POST", "/recovery?wait=15", body).get("tables").valueStream()
        .map(entry -> entry.get("status").asString()).toList();
  }

  private TableDescriptor.Builder described(String name) {
    return Descriptors.of(term, cluster.shop().id()).toBuilder().setName(name);
  }

  private TableRecord table(String name) {
    return Objects.requireNonNull(term.state().table(name));
  }

  private JsonNode ok(String method, String path, String body) throws Exception {
    Answer answer = cluster.call(method, path, body);
    assertThat(answer.status()).as("%s", answer.json()).isBetween(200, 202);
    return answer.json();
  }

  private String refused(String code, String method, String path, String body) throws Exception {
    JsonNode error = cluster.call(method, path, body).json();
    assertThat(error.path("code").asString("")).as("%s", error).isEqualTo(code);
    return error.get("message").asString();
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    assertThat(term.controller().await(condition, Duration.ofMinutes(1))).isTrue();
  }
}
