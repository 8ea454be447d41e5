package io.pika.node.store.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlotBloomFilterTest {
  private static final int MANY = 300_000;

  private final SlotBloomFilter.Room room = new SlotBloomFilter.Room(4 << 20);

  private static long[] hashes(long seed, int count) {
    return new SplittableRandom(seed).longs(count).toArray();
  }

  private static long said(SlotBloomFilter keys, long[] hashes) {
    return LongStream.of(hashes).filter(keys::mayHave).count();
  }

  @Test
  void whatWasAddedMayBeThereAndHardlyAnythingElse() {
    SlotBloomFilter keys = SlotBloomFilter.ofEmptySlot(room);
    long[] others = hashes(2, MANY);
    assertThat(said(keys, others)).isZero();
    long[] added = hashes(1, MANY);
    keys.add(added, MANY);
    assertThat(said(keys, added)).isEqualTo(MANY);
    assertThat(said(keys, others)).isLessThan(MANY / 25);
    assertThat(room.takenBytes()).isLessThan(MANY * 4L);
  }

  @Test
  void aLargeSlotOverfillsItsFilterAndLeavesRoomForOthers() {
    SlotBloomFilter keys = SlotBloomFilter.ofEmptySlot(room);
    long[] added = hashes(1, 2_000_000);
    keys.add(added, added.length);
    assertThat(said(keys, added)).isEqualTo(added.length);
    assertThat(said(keys, hashes(2, MANY))).isLessThan(MANY / 5);
    assertThat(room.takenBytes()).isLessThan(2 << 20);
  }

  @Test
  void whatIsAddedAgainTakesNoRoom() {
    SlotBloomFilter keys = SlotBloomFilter.ofEmptySlot(room);
    long[] added = hashes(1, 200);
    keys.add(added, 200);
    long bytes = room.takenBytes();
    for (int i = 0; i < 100; i++) {
      keys.add(added, 200);
    }
    assertThat(room.takenBytes()).isEqualTo(bytes);
  }

  @Test
  void nothingIsKnownOfASlotThatWasNotEmptyOrForWhichThereIsNoRoom() {
    long[] some = hashes(1, MANY);
    SlotBloomFilter unknown = SlotBloomFilter.unknown(room);
    unknown.add(some, 100);
    assertThat(said(unknown, some)).isEqualTo(MANY);
    SlotBloomFilter.Room little = new SlotBloomFilter.Room(10_000);
    SlotBloomFilter large = SlotBloomFilter.ofEmptySlot(little);
    assertThat(said(large, some)).isZero();
    large.add(some, MANY);
    assertThat(said(large, some)).isEqualTo(MANY);
    assertThat(little.takenBytes()).isZero();
  }

  @Test
  void aSlotThatWasEmptiedIsKnownAgain() {
    long[] some = hashes(1, 100);
    SlotBloomFilter keys = SlotBloomFilter.unknown(room);
    keys.clear();
    assertThat(said(keys, some)).isZero();
    keys.add(some, 100);
    keys.clear();
    assertThat(said(keys, some)).isZero();
    keys.forget();
    assertThat(room.takenBytes()).isZero();
  }
}
