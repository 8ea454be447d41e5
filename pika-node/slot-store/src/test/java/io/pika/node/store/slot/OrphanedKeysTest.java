package io.pika.node.store.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.KeySpan;
import io.pika.core.model.SlotSplit;
import io.pika.node.log.position.Position;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class OrphanedKeysTest {
  private static final Position SINCE = new Position(2, 3);
  private static final String POSITION = "00000000000000020000000000000003";

  @Test
  void theFormatOfAHashSplitIsFixed() {
    assertStoredAs(SlotSplit.ofHash(5), "00000008" + POSITION + "01");
  }

  @Test
  void theFormatOfARangeSplitIsFixed() {
    OrphanedKeys read = assertStoredAs(new SlotSplit(1, 5, Bytes.of("m")),
        "01000006" + POSITION + "00016d01");
    assertThat(read.bounds(1)).isEqualTo(new KeySpan(Bytes.EMPTY, Bytes.of("m")));
    assertThat(read.bounds(5)).isEqualTo(new KeySpan(Bytes.of("m"), Bytes.EMPTY));
  }

  private static OrphanedKeys assertStoredAs(SlotSplit split, String hex) {
    byte[] stored = HexFormat.of().parseHex(hex);
    assertThat(OrphanedKeys.begun(split, SINCE).encode()).isEqualTo(stored);
    OrphanedKeys read = OrphanedKeys.decode(stored);
    assertThat(read.areFrom(split)).isTrue();
    assertThat(read.encode()).isEqualTo(stored);
    return read;
  }
}
