package io.pika.node.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommandWindowTest {
  private static final int LIMIT = 16_000;
  private static final int PIPELINE = 200;

  private final CommandWindow window = new CommandWindow(LIMIT);

  /** Opens connections for each account in turn while it has room, and returns how many commands they have in flight. */
  private int flood(int accounts) {
    int commands = 0;
    for (int i = 0; i < 1000; i++) {
      if (window.hasRoom(i % accounts)) {
        window.new Pipeline().set(i % accounts, PIPELINE);
        commands += PIPELINE;
      }
    }
    return commands;
  }

  @Test
  void oneTenantGetsHalf() {
    assertThat(flood(1)).isEqualTo(LIMIT / 2 + PIPELINE);
    assertThat(window.hasRoom(0)).isFalse();
    assertThat(window.hasRoom(1)).isTrue();
  }

  @Test
  void manyTenantsStayWithinTheLimitAndLeaveRoomForAnother() {
    assertThat(flood(8)).isBetween(LIMIT * 3 / 4, LIMIT);
    assertThat(window.hasRoom(8)).isTrue();
  }

  @Test
  void commandsMoveWithTheirConnectionAndAreFreedWhenAnswered() {
    CommandWindow.Pipeline pipeline = window.new Pipeline();
    pipeline.set(1, 2 * LIMIT);
    assertThat(window.hasRoom(1)).isFalse();
    assertThat(window.hasRoom(2)).isTrue();
    pipeline.set(2, 2 * LIMIT);
    assertThat(window.hasRoom(1)).isTrue();
    assertThat(window.hasRoom(2)).isFalse();
    pipeline.set(2, 0);
    assertThat(window.hasRoom(2)).isTrue();
  }
}
