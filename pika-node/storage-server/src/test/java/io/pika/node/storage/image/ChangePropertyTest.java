package io.pika.node.storage.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChangePropertyTest {
  private static final byte[] BYTES = {0, 1, 127, -128, -1};

  private final Random random = new Random(52);

  private byte[] key() {
    byte[] key = new byte[random.nextInt(30)];
    for (int i = random.nextInt(30); i < key.length; i++) {
      key[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return key;
  }

  private static Change change(byte[] key) {
    return new Change(0, 1, Change.Type.DELETE, ByteBuffer.wrap(key), ByteBuffer.allocate(0));
  }

  @Test
  void changesSortByTheUnsignedBytesOfTheirKeys() {
    for (int i = 0; i < 20_000; i++) {
      byte[] left = key();
      byte[] right = key();
      assertThat(Integer.signum(change(left).compareTo(change(right))))
          .isEqualTo(Integer.signum(Arrays.compareUnsigned(left, right)));
    }
  }
}
