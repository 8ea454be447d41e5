package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ImageKeySpaceTest extends SlotFixture {
  @Test
  void aWalkFailsIfCountedKeysAreLost() {
    run("SET a 1");
    run("SET b 1");
    run("SET expired 1 PX 1");
    now.addAndGet(10);
    store.images().flush();
    assertThat(walk()).hasSize(2);

    try (EngineBatch batch = store.engine().newBatch()) {
      batch.delete(Layout.key(Layout.prefix(1, 0), Layout.meta(new byte[]{'a'})));
      batch.commit();
    }

    assertThatThrownBy(this::walk).hasMessage("slot 0 counts 3 keys, but only 2 can be read");
  }

  private List<byte[]> walk() {
    List<byte[]> keys = new ArrayList<>();
    try (SlotImage image = store.images().take(1, 0)) {
      new ImageKeySpace(image, 0, now.get(), () -> {}).forEach((key, _) -> keys.add(key));
    }
    return keys;
  }
}
