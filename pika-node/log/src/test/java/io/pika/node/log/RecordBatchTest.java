package io.pika.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RecordBatchTest {
  private static final int RECORD_BYTES = 40;

  private final RecordBatch batch = new RecordBatch(4 * RECORD_BYTES);

  /** One record for each table. */
  private static ByteBuffer frame(int... tables) {
    ByteBuffer frame = ByteBuffer.allocate(tables.length * RECORD_BYTES);
    for (int i = 0; i < tables.length; i++) {
      frame.putInt(i * RECORD_BYTES, RECORD_BYTES - RecordBuffer.LENGTH_BYTES)
          .putInt(i * RECORD_BYTES + RecordBuffer.LENGTH_BYTES, tables[i]);
    }
    return frame;
  }

  @Test
  void keepsAcceptedRecordsInOrder() throws IOException {
    RecordBatch.Filter odd = record -> record.table() % 2 == 1;
    batch.add(frame(1, 2, 3), odd);
    batch.add(frame(4, 6), odd);
    batch.add(frame(8));
    batch.add(frame(5, 7, 9, 10), odd);

    assertThat(batch.finish()).isEqualTo(frame(1, 3, 8, 5, 7, 9));
  }

  @Test
  void reusesItsBufferButNotAnOversizedOne() {
    ByteBuffer small = batchOf(frame(1, 2));
    assertThat(batchOf(frame(1, 2, 3, 4, 5)).capacity()).isEqualTo(5 * RECORD_BYTES);
    assertThat(batchOf(frame(3))).isSameAs(small).isEqualTo(frame(3));
  }

  private ByteBuffer batchOf(ByteBuffer frame) {
    batch.start();
    batch.add(frame);
    return batch.finish();
  }
}
