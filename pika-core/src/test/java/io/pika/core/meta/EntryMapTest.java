package io.pika.core.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EntryMapTest {
  private static Bytes value(char fill) {
    return Bytes.of(String.valueOf(fill).repeat(600_000));
  }

  private static boolean isCollected(WeakReference<?> reference) {
    long endNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (reference.get() != null && System.nanoTime() - endNanos < 0) {
      System.gc();
    }
    return reference.get() == null;
  }

  private static WeakReference<Bytes> restore(EntryMap map, long revision, String key, char fill) {
    Bytes value = value(fill);
    map.restore(revision, List.of(new Write.Put(Bytes.of(key), value)));
    return new WeakReference<>(value);
  }

  @Test
  void restoredValuesBeyondTheAllowanceLeaveTheHeapAndStayReadable() {
    EntryMap map = new EntryMap(1_000_000);
    restore(map, 1, "k1", 'a');
    WeakReference<Bytes> second = restore(map, 2, "k2", 'b');
    restore(map, 3, "k3", 'c');
    assertThat(isCollected(second)).isTrue();
    assertThat(map.holds(new Compare.Value(Bytes.of("k2"), value('b')))).isTrue();

    Stream<Entry> snapshot = map.snapshot(KeyRange.prefix(Bytes.of("k")));
    map.apply(4, List.of(new Write.Put(Bytes.of("k2"), value('d')), new Write.Delete(Bytes.of("k3"))));
    assertThat(snapshot.map(Entry::value)).containsExactly(value('a'), value('b'), value('c'));
    assertThat(map.get(Bytes.of("k2"))).contains(new Entry(Bytes.of("k2"), value('d'), 2, 2, 4, 0));
  }
}
