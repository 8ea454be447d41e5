package io.pika.node.type.rank;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class BlockTest {
  private static final String RELEASED = "000000000000012c" + "00000007";

  @Test
  void theStoredFormIsReadAndWrittenUnchanged() {
    assertThat(decode(RELEASED).count()).isEqualTo(300);
    assertThat(decode(RELEASED).children()).isEqualTo(7);
    assertThat(HexFormat.of().formatHex(decode(RELEASED).encode())).isEqualTo(RELEASED);
  }

  @Test
  void trailingBytesAreDropped() {
    assertThat(HexFormat.of().formatHex(decode(RELEASED + "0101102233").encode())).isEqualTo(RELEASED);
  }

  private static Block decode(String hex) {
    return Block.decode(2, new byte[]{0x20}, HexFormat.of().parseHex(hex));
  }
}
