package io.pika.proxy.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class StreamingWriterTest {
  @Test
  void aLongListIsWrittenInSmallChunksWithTheBytesOfDump() {
    Items<byte[]> items = to -> {
      Random random = new Random(1);
      for (int i = 0; i < 2000; i++) {
        byte[] item = new byte[i == 7 ? 1 << 20 : 1000];
        random.nextBytes(item);
        to.accept(item);
      }
    };
    RdbWriter whole = new RdbWriter(Long.MAX_VALUE);
    ListDump.write(whole, items, Long.MAX_VALUE);
    ByteArrayOutputStream chunks = new ByteArrayOutputStream();
    RdbWriter streaming = RdbWriter.streaming(chunk -> {
      assertThat(chunk.length).isLessThan(300_000);
      chunks.writeBytes(chunk);
    });

    ListDump.write(streaming, items, Long.MAX_VALUE);
    streaming.flush();

    assertThat(chunks.toByteArray()).isEqualTo(whole.bytes());
  }
}
