package io.pika.node.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.storage.format.ChangeRows.Position;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChangeCursorsTest {
  private static final LogId LOG = new LogId(7, 0, "tables/7", 0);
  /** Consumers store cursors, so later releases must accept this one. */
  private static final String VERSION_1 = "390-2-bfe86dc51e82dc90";

  private final ChangeCursors cursors = new ChangeCursors("secret", LOG);

  @Test
  void aStoredCursorStaysValid() {
    assertThat(cursors.format(new Position(391, 2))).startsWith("391-2-");
    assertThat(cursors.parse(VERSION_1)).contains(new Position(390, 2));
    assertThat(cursors.parse("10m")).isEmpty();
  }

  @Test
  void anotherOffsetLogOrSecretIsRefused() {
    assertThatThrownBy(() -> cursors.parse("1" + VERSION_1)).hasMessageContaining("STALECURSOR");
    for (ChangeCursors other : List.of(new ChangeCursors("changed", LOG),
        new ChangeCursors("secret", new LogId(7, 0, "tables/8", 0)),
        new ChangeCursors("secret", new LogId(7, 0, "tables/7", 1)))) {
      assertThatThrownBy(() -> other.parse(VERSION_1)).hasMessageContaining("STALECURSOR");
    }
  }
}
