package io.pika.node.storage.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodePinsTest {
  private static final long LATER = NodePins.UNLISTED_LEASE.toNanos();

  private final NodePins pins = new NodePins();

  @Test
  void silentReaderHoldsHistoryUntilItIsRemoved() {
    assertThat(pins.update(1, 500, List.of(1, 2), 0)).isEmpty();
    assertThat(pins.update(2, 100, List.of(1, 2), 0)).hasValue(100);
    assertThat(pins.update(1, 900, List.of(1, 2), LATER)).hasValue(100);
    assertThat(pins.update(1, 900, List.of(1), LATER)).hasValue(900);
  }

  @Test
  void nodeThatTheTopologyDoesNotListYetHoldsHistoryWhileItRenews() {
    assertThat(pins.update(2, 100, List.of(1), 0)).isEmpty();
    assertThat(pins.update(1, 500, List.of(1), LATER - 1)).hasValue(100);
    assertThat(pins.update(1, 500, List.of(1), LATER)).hasValue(500);
  }
}
