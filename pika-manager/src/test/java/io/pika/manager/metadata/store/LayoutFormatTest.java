package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Handover;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Scaling;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The fixture is what clusters with readers and handovers have stored; it must never be edited. */
final class LayoutFormatTest {
  @Test
  void aTableWithEveryRoleIsReadAndWrittenUnchanged() throws IOException {
    String stored = Files.readString(Path.of("src/test/resources/fixtures/compute-layout.txt")).strip();
    TableRecord table = Records.table(Bytes.of(stored));
    assertThat(table.layout()).isEqualTo(new ComputeLayout(List.of(new ComputeLayout.Reader(6, 10, true)),
        List.of(5),
        new Handover(11, Handover.Stage.WARMING, List.of(new SlotRange(0, 3, 4, 7, List.of(7))), List.of(7),
            "move"),
        List.of(new SlotRange(0, 3, 2, 4, List.of(4))), List.of(new ComputeLayout.Eviction(5, 7, "move"))));
    assertThat(table.asServerless().scaling()).isEqualTo(
        new Scaling(new ComputeSize(1, 0, 1), new ComputeSize(8, 2, 4), new ComputeSize(3, 1, 1), "load"));
    assertThat(table.details().readConsistency()).isEqualTo(ReadConsistency.SESSION);
    assertThat(Records.write(table).utf8()).isEqualTo(stored);
  }
}
