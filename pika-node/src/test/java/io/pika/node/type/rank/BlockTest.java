package io.pika.node.type.rank;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockTest {
  private static final String RELEASED = "000000000000012c" + "00000007";
  private static final String WITH_HINTS = RELEASED + "01" + "0110" + "2233";

  @Test
  void storedFormsAreReadAndWrittenUnchanged() {
    for (String stored : List.of(RELEASED, WITH_HINTS)) {
      assertThat(decode(stored).count()).isEqualTo(300);
      assertThat(decode(stored).children()).isEqualTo(7);
      assertThat(HexFormat.of().formatHex(decode(stored).encode())).isEqualTo(stored);
    }
    assertThat(decode(WITH_HINTS).parent()).containsExactly(0x10);
    assertThat(decode(WITH_HINTS).covered()).containsExactly(0x22, 0x33);
  }

  @Test
  void hintsOfAnotherVersionAreDropped() {
    assertThat(HexFormat.of().formatHex(decode(RELEASED + "02ffff").encode())).isEqualTo(RELEASED);
  }

  private static Block decode(String hex) {
    return Block.decode(2, new byte[]{0x20}, HexFormat.of().parseHex(hex));
  }
}
