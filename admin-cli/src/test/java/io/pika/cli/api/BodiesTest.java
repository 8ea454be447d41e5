package io.pika.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.JobBody;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import io.pika.manager.rest.body.TableBody;
import io.pika.manager.rest.http.Call;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class BodiesTest {
  @Test
  void aMissingFieldIsNullIfItMayBeAndOtherwiseEmpty() {
    NodeBody node = read("{\"id\": 3, \"host\": null}", NodeBody.class);
    assertThat(node.id()).isEqualTo(3);
    assertThat(node.host()).isEmpty();
    assertThat(node.featureLevel()).isZero();
    assertThat(node.roles()).isEmpty();
    assertThat(node.table()).isNull();
    assertThat(node.report()).isNull();
    assertThat(read("{}", ServerlessBody.class).pool().nodes()).isEmpty();
  }

  @Test
  void fieldsOfALaterManagerAreIgnored() {
    assertThat(read("{\"id\": 7, \"new\": [1], \"steps\": [{\"name\": \"a\", \"new\": {}}]}", JobBody.class))
        .isEqualTo(read("{\"id\": 7, \"steps\": [{\"name\": \"a\"}]}", JobBody.class));
  }

  @Test
  void whatTheManagerWritesIsReadBack() {
    var report = new NodeBody.Report("now", 1L << 40, 2, 3, 4, 5, 6, "", new ClusterBody.Traffic(0.5, 7, 8));
    var node = new NodeBody(1, "host", 2, 3, 4, 5, "a", "alive", false, true, "1.2", "store", "then", 6, 7, 8,
        "gateway-1", 9, 10, 2, List.of("gateway"), null, report);
    var job = new JobBody(1, "backup", "running", "shop", 2, null, null, null, "ann", "then", null, "", "",
        List.of(new JobBody.Step("run", "copy", "running", "now", null)), "0/1", List.of(),
        Map.of("keys", "3"),
        new JobBody.Work(1, 2, "bytes"), null, 9L, "clients",
        List.of(new JobBody.HeldBack(1, "backup", "clients", 3, 5, 2000, 0)));
    assertThat(read(Call.tree(node).toString(), NodeBody.class)).isEqualTo(node);
    assertThat(read(Call.tree(job).toString(), JobBody.class)).isEqualTo(job);
  }

  @Test
  void theManagerWritesTheComponentsInOrderWithoutNulls() {
    assertThat(Call.tree(new ClusterBody.Alert("c", "error", "t", "", "now", null, "shop"))).hasToString("""
        {"code":"c","severity":"error","text":"t","hint":"","since":"now","table":"shop"}""");
    assertThat(Call.tree(
        new TableBody.Compute(6, "reader", true, null, null, new TableBody.Lag(1, 2, 3), null)))
        .hasToString("""
            {"node":6,"role":"reader","ready":true,"lagBytes":1,"lagMs":2,"reads":3}""");
  }

  @Test
  void aNodeIsCalledByItsIdOnlyIfItHasNoName() {
    assertThat(read("{\"id\": 6, \"name\": \"gateway-1\"}", NodeBody.class).label()).isEqualTo("gateway-1");
    assertThat(read("{\"id\": 6, \"name\": \"\"}", NodeBody.class).label()).isEqualTo("node 6");
    TableBody.Compute compute = read("{\"node\": 6}", TableBody.Compute.class);
    assertThat(NodeBody.label(compute.name(), compute.node())).isEqualTo("node 6");
  }

  private static <T> T read(String json, Class<T> record) {
    return Bodies.read(JsonMapper.shared().readTree(json), record);
  }
}
