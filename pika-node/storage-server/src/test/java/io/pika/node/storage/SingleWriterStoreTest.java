package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.SingleWriterStore;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SingleWriterStoreTest {
  private final FakeObjectStore bucket = new FakeObjectStore();
  private final ObjectStore store = new SingleWriterStore(bucket, "c");

  SingleWriterStoreTest() {
    bucket.overwrites = true;
  }

  private static ByteBuffer content(int value) {
    return ByteBuffer.wrap(new byte[]{(byte) value});
  }

  @Test
  void anExistingObjectIsKept() throws Exception {
    assertThat(store.putIfAbsent("a", content(1))).isTrue();
    assertThat(store.putIfAbsent("a", content(2))).isFalse();
    assertThat(store.get("a", 0, 1)).containsExactly(1);
  }

  @Test
  void aWriteThatMayStillArriveKeepsItsKey() throws Exception {
    bucket.delaysPut = () -> true;
    assertThatThrownBy(() -> store.putIfAbsent("t/1.manifest", content(1)))
        .isInstanceOf(ObjectStoreException.class);
    bucket.delaysPut = () -> false;
    assertThat(store.putIfAbsent("t/1.manifest", content(2))).isFalse();
    assertThat(store.get("t/1.manifest", 0, 1)).containsExactly(1);
  }

  @Test
  void aSecondServerStopsTheFirstButNotThatOfAnotherCluster() throws Exception {
    ObjectStore unrelated = new SingleWriterStore(bucket, "d");
    unrelated.putIfAbsent("x", content(1));
    store.putIfAbsent("a", content(1));
    ObjectStore second = new SingleWriterStore(bucket, "c");
    assertThat(second.putIfAbsent("b", content(2))).isTrue();

    assertThatThrownBy(() -> store.putIfAbsent("c", content(1)))
        .hasMessageContaining("another server has taken it over");
    assertThatThrownBy(() -> store.delete("b")).hasMessageContaining("another server");
    assertThatThrownBy(() -> store.deleteAll(List.of("a", "b"))).hasMessageContaining("another server");
    assertThat(unrelated.putIfAbsent("y", content(1))).isTrue();
    assertThat(bucket.objects).containsKeys("a", "b").doesNotContainKey("c");
    assertThat(bucket.list("writers-c/")).singleElement().asString()
        .startsWith("writers-c/0000000000000002-");
  }
}
