package io.pika.core.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private final History history = new History(100, 1500, 0);

  private WeakReference<byte[]> write(long revision) {
    byte[] value = new byte[1000];
    history.add(revision,
        List.of(new WatchEvent.Written(new Entry(Bytes.of("k"), Bytes.of(value), revision, 1, revision, 0))));
    return new WeakReference<>(value);
  }

  @Test
  void aChangeBeyondTheByteLimitIsNoLongerInMemory() {
    WeakReference<byte[]> replaced = write(1);
    WeakReference<byte[]> current = write(2);
    System.gc();
    assertThat(replaced.get()).isNull();
    assertThat(current.get()).isNotNull();
    assertThat(history.oldest()).isEqualTo(2);
  }
}
