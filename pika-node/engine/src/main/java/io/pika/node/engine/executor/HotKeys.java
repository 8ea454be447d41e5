package io.pika.node.engine.executor;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Transaction;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys that are asked for most, with estimates of how often. One command in {@link #ONE_IN} is looked at, so a command costs a
 * draw and a comparison for its whole batch; who finds the counts in use goes on without counting, and nobody waits.
 *
 * <p>A key's cell is one of {@link #WAYS} that its hash names. Where all are taken the least one is given away, as in Space-Saving
 * (Metwally, Agrawal, El Abbadi, 2005), whose bound holds in each group of cells; but the newcomer is told only of what it was seen for
 * itself. What was seen fades with time: newer sights weigh more, by forward decay (Cormode et al., 2009), so nothing has to be gone
 * through for it.
 */
public final class HotKeys {
  static final int ONE_IN = 64;
  private static final int WAYS = 8;
  private static final int GROUPS = 128;
  /** A sight counts for about so long. */
  private static final double FADING_SECONDS = 15;
  /** Newer sights weigh so much more than the first ones before all are made lighter. */
  private static final double HEAVIEST = 1e12;
  /** Of a name that is kept, and shown; keys with longer ones are told apart by hash and length. */
  private static final int NAME_BYTES = 256;
  /** Less than three sights lately is chance. */
  static final double LEAST_PER_SECOND = 10;

  private final LongSupplier nanoTime;
  private final IntUnaryOperator random;
  private final long beganNanos;
  private final ReentrantLock lock = new ReentrantLock();
  private final @Nullable Cell[] cells = new @Nullable Cell[WAYS * GROUPS];
  /** When a sight weighs 1. */
  private long unitNanos;

  /**
   * A key and how often it was asked for lately.
   *
   * @param name its first bytes, if it is longer than these
   * @param nameBytes length of the whole name
   */
  public record HotKey(int table, int slot, Bytes name, int nameBytes, double readsPerSecond,
      double writesPerSecond) {
    double perSecond() {
      return readsPerSecond + writesPerSecond;
    }
  }

  private static final class Cell {
    final Slot slot;
    final int hash;
    final int nameBytes;
    final byte[] name;
    double reads;
    double writes;
    /** What the cell had been given for others. */
    double inherited;

    Cell(Slot slot, int hash, byte[] name, double inherited) {
      this.slot = slot;
      this.hash = hash;
      this.nameBytes = name.length;
      this.name = name.length > NAME_BYTES ? Arrays.copyOf(name, NAME_BYTES) : name;
      this.inherited = inherited;
    }

    boolean isOf(Slot otherSlot, int otherHash, byte[] other) {
      return hash == otherHash && slot.equals(otherSlot) && nameBytes == other.length
          && Arrays.equals(name, 0, name.length, other, 0, name.length);
    }

    double weight() {
      return reads + writes + inherited;
    }

    void scale(double factor) {
      reads *= factor;
      writes *= factor;
      inherited *= factor;
    }
  }

  /** @param random a number from 0 to below its argument; on any thread */
  HotKeys(LongSupplier nanoTime, IntUnaryOperator random) {
    this.nanoTime = nanoTime;
    this.random = random;
    this.beganNanos = nanoTime.getAsLong();
    this.unitNanos = beganNanos;
  }

  /**
   * A hot path. Before anybody is told of these tasks: their requests go then.
   *
   * @param replies null: the task did not run, and its request may be gone already
   */
  void saw(List<SlotTask> tasks, @Nullable Reply[] replies) {
    for (int at = random.applyAsInt(ONE_IN); at < replies.length; at += ONE_IN) {
      if (replies[at] != null) {
        look(tasks.get(at));
      }
    }
  }

  /** The same of the commands of a streak that have run. */
  public void saw(int table, int[] slots, int firstRow, StreakRequests requests) {
    for (int at = random.applyAsInt(ONE_IN); at < slots.length; at += ONE_IN) {
      int request = firstRow + at;
      count(new Slot(table, slots[at]),
          Arrays.copyOfRange(requests.bytes(), requests.keyFrom(request), requests.keyTo(request)), 1,
          requests.command(request).spec().mayWrite());
    }
  }

  /** One key stands for all of the request's, and one command for all of a transaction's. */
  private void look(SlotTask task) {
    Request request = task.request();
    int stands = 1;
    if (task.job() instanceof Transaction transaction && transaction.size() > 0) {
      stands = transaction.size();
      request = transaction.request(random.applyAsInt(stands));
    }
    int[] keys = KeyFinder.keyPositions(request);
    if (keys.length > 0) {
      byte[] name = request.arg(keys[random.applyAsInt(keys.length)]);
      count(Slot.of(task), name, stands * keys.length, request.mayWrite());
    }
  }

  private void count(Slot slot, byte[] name, int times, boolean writes) {
    int hash = 31 * (31 * Arrays.hashCode(name) + slot.table()) + slot.slot();
    if (!lock.tryLock()) {
      return;
    }
    try {
      double weight = times * weightNow();
      Cell cell = cell(slot, hash, name);
      if (writes) {
        cell.writes += weight;
      } else {
        cell.reads += weight;
      }
    } finally {
      lock.unlock();
    }
  }

  private Cell cell(Slot slot, int hash, byte[] name) {
    int first = Math.floorMod(hash * 0x9E3779B9, GROUPS) * WAYS;
    int least = first;
    double leastWeight = Double.MAX_VALUE;
    for (int i = first; i < first + WAYS; i++) {
      Cell cell = cells[i];
      if (cell != null && cell.isOf(slot, hash, name)) {
        return cell;
      }
      double weight = cell == null ? 0 : cell.weight();
      if (weight < leastWeight) {
        least = i;
        leastWeight = weight;
      }
    }
    Cell made = new Cell(slot, hash, name, leastWeight);
    cells[least] = made;
    return made;
  }

  /** Of a sight. Grows by e in {@link #FADING_SECONDS}. */
  private double weightNow() {
    long now = nanoTime.getAsLong();
    double weight = Math.exp(seconds(now - unitNanos) / FADING_SECONDS);
    if (weight < HEAVIEST) {
      return weight;
    }
    for (Cell cell : cells) {
      if (cell != null) {
        cell.scale(1 / weight);
      }
    }
    unitNanos = now;
    return 1;
  }

  private static double seconds(long nanos) {
    return (double) nanos / TimeUnit.SECONDS.toNanos(1);
  }

  /** Of all tables; those asked for most first. */
  public List<HotKey> hottest(int most) {
    return hottest(cell -> true, most);
  }

  /** Of one table. */
  public List<HotKey> hottest(int table, int most) {
    return hottest(cell -> cell.slot.table() == table, most);
  }

  private List<HotKey> hottest(Predicate<Cell> wanted, int most) {
    List<HotKey> all = new ArrayList<>();
    lock.lock();
    try {
      // What steady sights would add up to since the start, which is less than FADING_SECONDS in the beginning.
      double known = FADING_SECONDS
          * -Math.expm1(-Math.max(1, seconds(nanoTime.getAsLong() - beganNanos)) / FADING_SECONDS);
      double perSecond = ONE_IN / (known * weightNow());
      for (Cell cell : cells) {
        if (cell != null && wanted.test(cell)) {
          all.add(new HotKey(cell.slot.table(), cell.slot.slot(), Bytes.of(cell.name), cell.nameBytes,
              cell.reads * perSecond, cell.writes * perSecond));
        }
      }
    } finally {
      lock.unlock();
    }
    return all.stream().filter(key -> key.perSecond() >= LEAST_PER_SECOND)
        .sorted(Comparator.comparingDouble(HotKey::perSecond).reversed()).limit(most).toList();
  }
}
