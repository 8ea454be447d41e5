package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.settings.NodeMemory;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.cache.SlotBloomFilter;
import io.pika.node.store.cache.SlotRowCache;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init") // JUnit
class MemoryLoanTest implements MemoryLoan.Lender {
  private static final long MIB = 1 << 20;
  private static final NodeMemory SHARES = new NodeMemory(16 * MIB, 4 * MIB, 4 * MIB);
  private static final long OWN = 2 * MIB;

  @TempDir Path directory;
  private Store store;
  private MemoryLoan loan;
  private SlotRowCache slot;
  private long direct;
  private long heap;
  private int shrinkings;
  private long otherResident;
  private long retainedByAllocator;

  @Override
  public long rssBytes() {
    return otherResident + retainedByAllocator + store.slots().rowCache().stats().reservedBytes();
  }

  @Override
  public void trimNativeHeap() {
    retainedByAllocator = 0;
  }

  @Override
  public long directBytes() {
    return direct;
  }

  @Override
  public long heapBytes() {
    return heap;
  }

  @Override
  public void shrinkHeap() {
    shrinkings++;
    heap = Math.min(heap, MIB / 2);
  }

  @BeforeEach
  void open() {
    store = Store.open(directory,
        new StoreOptions(new LogOptions(FsyncMode.NO, MIB, false), 16 * MIB, OWN, SHARES.lentBytes(), MIB,
            MIB,
            64, Duration.ofHours(1), Duration.ofSeconds(30), 64 * MIB),
        Clock.systemUTC());
    loan = new MemoryLoan(store, SHARES, this);
    slot = new SlotRowCache(store.slots().rowCache(), 1,
        SlotBloomFilter.unknown(new SlotBloomFilter.Room(0)));
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** After more has been read than it can ever have. */
  private long taken() {
    for (int i = 0; i < 60_000; i++) {
      slot.put(bytes("key:" + i), new byte[200], Integer.MAX_VALUE);
    }
    return store.slots().rowCache().stats().reservedBytes();
  }

  private void lookForLong() {
    for (int i = 0; i < MemoryLoan.LOOKS_UNTIL_SHRINKING; i++) {
      loan.look();
    }
  }

  private void write(int valueBytes) throws LogException {
    int[] stripes = {store.locks().stripe(1, 0)};
    store.locks().lock(stripes);
    try {
      Batch batch = store.batch();
      batch.begin(1, 0, 1).put(bytes("written"), Entry.string(new byte[valueBytes], 0));
      batch.end();
      batch.commit();
    } finally {
      store.locks().unlock(stripes);
    }
  }

  @Test
  void memoryOutsideTheSharesReducesTheLoanUntilItIsFreed() {
    loan.look();
    assertThat(taken()).isGreaterThan(6 * MIB);
    otherResident = 10 * MIB;
    loan.look();
    assertThat(taken()).isBetween(3 * MIB, 4 * MIB);
    otherResident = 0;
    loan.look();
    assertThat(taken()).isGreaterThan(6 * MIB);
  }

  @Test
  void theAllocatorIsTrimmedOnlyNearTheBudgetAndBeforeTheCacheShrinks() {
    retainedByAllocator = MIB;
    loan.look();
    assertThat(retainedByAllocator).isEqualTo(MIB);
    long cached = taken();
    retainedByAllocator = 10 * MIB;
    loan.look();
    assertThat(rssBytes()).isEqualTo(cached);
  }

  @Test
  void readsHaveWhatRequestsAndTheHeapDoNotNeed() {
    assertThat(taken()).as("before anybody has looked").isLessThanOrEqualTo(OWN);
    direct = MIB / 2;
    loan.look();
    assertThat(taken()).isBetween(6 * MIB, 8 * MIB);

    direct = 4 * MIB;
    loan.look();
    assertThat(store.slots().rowCache().stats().reservedBytes()).isBetween(4 * MIB, 5 * MIB);
    heap = 4 * MIB;
    loan.look();
    assertThat(store.slots().rowCache().stats().reservedBytes()).isBetween(MIB, OWN);

    direct = 0;
    loan.look();
    assertThat(taken()).isBetween(4 * MIB, 5 * MIB);
  }

  @Test
  void whereOnlyReadsAreShortOfMemoryTheWriteTierGoesAndThenTheHeapShrinks() throws LogException {
    heap = 4 * MIB;
    write(1 << 20);
    taken();
    lookForLong();
    assertThat(store.room().bytes()).as("much was written in that time").isGreaterThan(MIB);

    taken();
    lookForLong();
    await().until(() -> store.room().bytes() == 0);
    assertThat(shrinkings).isZero();

    taken();
    lookForLong();
    loan.look();
    assertThat(shrinkings).isOne();
    assertThat(taken()).isGreaterThan(6 * MIB);
  }

  @Test
  void theHeapIsLeftAloneWhileReadsHaveEnoughOrItGetsNoSmaller() {
    heap = MIB / 2;
    lookForLong();
    assertThat(shrinkings).isZero();

    for (int i = 0; i < 3; i++) {
      taken();
      lookForLong();
    }
    assertThat(shrinkings).isOne();

    heap = MIB;
    taken();
    lookForLong();
    assertThat(shrinkings).isEqualTo(2);
  }
}
