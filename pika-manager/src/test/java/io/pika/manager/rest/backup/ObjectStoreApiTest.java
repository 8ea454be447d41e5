package io.pika.manager.rest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.WalGroup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.MarkStore;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.NodeOrders;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.StoreMarking;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Marking and replacing the object store, with scripted nodes. */
final class ObjectStoreApiTest {
  private final ServerlessFixture cluster = new ServerlessFixture();
  private final Term term = cluster.server.term();
  private final List<Node> nodes = List.of(new Node(1), new Node(2), new Node(3));
  private final StoreMarking marking = new StoreMarking();

  /** Each has a store of its own, as if the others' volumes were not mounted. */
  private final class Node implements NodeOrders.Line {
    final List<MarkStore> markers = new CopyOnWriteArrayList<>();
    volatile boolean hasObjects;
    private final int id;

    Node(int id) {
      this.id = id;
    }

    @Override
    public void send(Order order) {
      term.answered(id, 1,
          OrderAnswer.newBuilder().setId(order.getId()).setBackup(run(order.getBackup())).build());
    }

    private BackupAnswer.Builder run(BackupOrder order) {
      if (order.getMarkStore().getUsedPrefixesCount() > 0 && !hasObjects) {
        return BackupAnswer.newBuilder().setState(BackupAnswer.State.UNAVAILABLE).setError("not mounted");
      }
      if (order.hasMarkStore()) {
        markers.add(order.getMarkStore());
      }
      return BackupAnswer.newBuilder().setState(BackupAnswer.State.DONE)
          .setHasMarker(
              markers.stream().anyMatch(marker -> marker.getStoreId().equals(order.getFindMarker())));
    }

    @Override
    public void end() {
      // The markers outlive the connection.
    }
  }

  ObjectStoreApiTest() throws Exception {
    nodes.forEach(node -> term.attends(node.id, 1, node));
    term.submit(new ServerlessRequest.DescriptorPublished(cluster.shop().id(), Long.MAX_VALUE)).join();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private String storeId() throws Exception {
    return cluster.get("/serverless").path("objectStoreId").asString();
  }

  private boolean accept() throws Exception {
    return cluster.call("POST", "/object-store/accept", "").json().get("changed").asBoolean();
  }

  @Test
  void onlyAStoreWithTheClustersObjectsIsMarkedAndItsIdStays() throws Exception {
    marking.attempt(term, "marker");
    assertThat(storeId()).isEmpty();
    assertThat(marking.due(term)).isNotEmpty();

    nodes.get(1).hasObjects = true;
    marking.attempt(term, "marker");
    MarkStore marker = nodes.get(1).markers.getFirst();
    assertThat(marker.getUsedPrefixesList())
        .containsExactly(cluster.shop().asServerless().storage().prefix());
    term.submit(new PlacementRequest.PutWalGroup(new WalGroup(9, List.of(1, 2, 3), List.of(1, 2, 3)))).join();
    term.submit(new Request.KeysChanged()).join();
    assertThat(storeId()).isEqualTo(marker.getStoreId());
    assertThat(marking.due(term)).isEmpty();
  }

  @Test
  void newStoreIsAcceptedOnlyIfNoNodeFindsTheMarker() throws Exception {
    nodes.get(2).hasObjects = true;
    marking.attempt(term, "marker");
    String first = storeId();
    assertThat(accept()).isFalse();
    assertThat(storeId()).isEqualTo(first);

    nodes.get(2).markers.clear();
    assertThat(accept()).isTrue();
    assertThat(storeId()).isEqualTo(nodes.getFirst().markers.getFirst().getStoreId()).isNotEqualTo(first);
    assertThat(cluster.get("/audit").toString()).contains("accept-object-store");
  }
}
