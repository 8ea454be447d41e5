package io.pika.proxy.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableCursorsTest {
  private static final long TOKEN = (1L << 39) - 1;

  private static TableCursors cursors(int slots, int featureLevel) {
    Serverless serverless = new Serverless(1, new Serverless.Storage(2, 1, "shop/"), 0,
        Serverless.Activation.of(Serverless.Phase.ACTIVE, 0));
    return TableCursors
        .of(new Table(7, "shop", slots, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
            List.of(new SlotRange(0, slots - 1, 1, 1, List.of(1))), 0, serverless), featureLevel);
  }

  private static long cursor(int slot) {
    return ((long) slot << ScanCursor.SLOT_SHIFT) | TOKEN;
  }

  @Test
  void aCursorContinuesOnlyWithItsOwnSlotCount() {
    for (int before = 1; before <= Serverless.MAX_SLOTS; before *= 2) {
      for (int slot : new int[]{0, before / 2, before - 1}) {
        long given = cursors(before, FeatureLevel.MAX).toClient(cursor(slot));
        assertThat(given).as("exact in a double").isBetween(1L, (1L << 53) - 1);
        for (int after = 2; after <= Serverless.MAX_SLOTS; after *= 2) {
          assertThat(cursors(after, FeatureLevel.MAX).fromClient(given))
              .isEqualTo(after == before ? cursor(slot) : 0);
        }
        assertThat(cursors(1, FeatureLevel.MAX).fromClient(given) >>> ScanCursor.SLOT_SHIFT == 0)
            .as("names the slot of a table that has one").isEqualTo(before == 1);
      }
    }
  }

  @Test
  void olderGatewaysGetCursorsWithoutTheCountAndSuchACursorRestartsLater() {
    long given = cursors(8, FeatureLevel.SAFEGUARDS).toClient(cursor(7));

    assertThat(given).isEqualTo(cursor(7));
    assertThat(cursors(8, FeatureLevel.MAX).fromClient(given)).isZero();
  }

  @Test
  void theEndAndNumbersThatAreNoCursorsStayAsTheyAre() {
    TableCursors cursors = cursors(8, FeatureLevel.MAX);

    assertThat(cursors.toClient(0)).isZero();
    for (long number : new long[]{0, -1, Long.MAX_VALUE}) {
      assertThat(cursors.fromClient(number)).isEqualTo(number);
    }
  }
}
