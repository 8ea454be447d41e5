package io.pika.node.storage.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderedListingsTest {
  /** Returns the same page whatever is asked. */
  private record FixedPage(List<String> keys) implements ObjectStore {
    @Override
    public List<String> list(String prefix, String after, int limit) {
      return keys;
    }

    @Override
    public List<String> list(String prefix) {
      return keys;
    }

    @Override
    public String location() {
      return "fixed";
    }

    @Override
    public boolean putIfAbsent(String key, ByteBuffer content) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] get(String key, long offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete(String key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }

  @Test
  void pageMustAscendStrictlyFromItsStart() {
    for (List<String> page : List.of(List.of("d", "c"), List.of("c", "c"), List.of("b", "c"), List.of("a"))) {
      OrderedListings store = new OrderedListings(new FixedPage(page), "probe/");
      assertThatThrownBy(() -> store.list("", "b", 2)).as("%s", page).hasMessageContaining("ascending order");
    }
  }

  @Test
  void afterAFailureOnlyTheProbeListsUntilItPasses() throws Exception {
    OrderedListings store = new OrderedListings(new FixedPage(List.of("b")), "probe/");
    assertThatThrownBy(() -> store.list("t/", "c", 1)).hasMessageContaining("ascending order");
    assertThatThrownBy(() -> store.list("t/", "", 1)).hasMessageContaining("ascending order");
    assertThat(store.list("probe/", "", 1)).containsExactly("b");
    store.trust();
    assertThat(store.list("t/", "", 1)).containsExactly("b");
  }
}
