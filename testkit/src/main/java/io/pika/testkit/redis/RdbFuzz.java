package io.pika.testkit.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.rdb.IgnoredValue;
import io.pika.proxy.rdb.RdbDamage;
import io.pika.proxy.rdb.RdbEntry;
import io.pika.proxy.rdb.RdbFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;

/** Reads seeded mutations of a dump. It runs in its own JVM, so that the test can cap its heap and end it if it hangs. */
public final class RdbFuzz {
  private static final int FUZZ_ROUNDS = 5_000;

  private RdbFuzz() {}

  public static void main(String[] arguments) throws IOException {
    byte[] file = Files.readAllBytes(Path.of(arguments[0]));
    readAll(file);
    Random random = new Random(45);
    for (int round = 0; round < FUZZ_ROUNDS; round++) {
      byte[] damaged = file.clone();
      // After the version, which decides whether there is a checksum.
      damaged[random.nextInt(9, file.length)] ^= (byte) random.nextInt(1, 256);
      try {
        readAll(damaged);
        // Only an early end marker before eight zero bytes, which mean "no checksum", goes unnoticed.
        assertThat(HexFormat.of().formatHex(damaged)).contains("ff" + "00".repeat(8));
      } catch (RdbDamage refused) {
        assertThat(refused.offset()).isBetween(0L, (long) file.length);
      }
    }
  }

  private static void readAll(byte[] bytes) throws IOException {
    RdbFile file = new RdbFile(new ByteArrayInputStream(bytes), RdbFile.Position.START, 1 << 20);
    for (RdbEntry entry = file.next(); entry != null; entry = file.next()) {
      if (entry instanceof RdbEntry.Key) {
        file.value(new IgnoredValue());
      }
    }
  }
}
