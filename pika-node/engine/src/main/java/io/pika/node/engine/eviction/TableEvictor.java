package io.pika.node.engine.eviction;

import io.pika.core.model.EvictionPolicy;
import io.pika.node.engine.executor.Deletes;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.KeyAccesses;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.proxy.protocol.RefusalException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one table within its budget. Its size is its exact key count times the mean size that a {@link KeySweep} measures, so it follows
 * writes within milliseconds. Evictions are logged as deletes. A virtual thread works while the table is written, and ends afterwards.
 */
final class TableEvictor implements KeyAccesses {
  private static final Logger LOG = LoggerFactory.getLogger(TableEvictor.class);
  private static final double TARGET = 0.95;
  /** Keys seen for each one that is evicted, like {@code maxmemory-samples}. Also bytes swept for each one that is written. */
  private static final int SAMPLES = 10;
  private static final int MAX_EVICTIONS_PER_STEP = 256;
  /** So many keys are swept to see whether a table can be near its budget. */
  private static final int FIRST_LOOK_KEYS = 2048;
  /** A table with more keys is not swept as a whole after a burst of writes, nor a serverless one after a wake. */
  static final int MAX_KEYS_TO_SWEEP = 50_000;
  private static final Duration NEAR_PAUSE = Duration.ofMillis(2);
  private static final Duration FAR_PAUSE = Duration.ofMillis(20);
  private static final Duration FAILURE_PAUSE = Duration.ofMillis(200);
  private static final int MAX_FAILURES = 25;
  private static final long COMPACTION_INTERVAL_MS = 30_000;

  private final Evictor node;
  private final SlotExecutor executor;
  private final int table;
  private final EvictionPolicy policy;
  private final AccessSketch sketch;
  private final KeySweep sweep;
  private final Candidates candidates = new Candidates();
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile EvictionRule rule;
  private volatile boolean dirty;
  private volatile boolean closed;
  private volatile long estimatedBytes;

  private boolean hadKeys;
  private long loggedBytes;
  /** The size at the last measurement, and everything written since. Below the target, nothing needs to be swept. */
  private long upperBoundBytes = Long.MAX_VALUE / 2;
  private long sweepCreditBytes;
  /** Keys seen since the last one that could be evicted. Beyond all keys, there is nothing to evict. */
  private long fruitlessKeys;
  /** Keys seen that no eviction has paid for yet. */
  private long sampledKeys;
  private long evictedBytesToCompact;
  private long compactedAtMs;

  TableEvictor(Evictor node, SlotExecutor executor, int table, EvictionRule rule) {
    this.node = node;
    this.executor = executor;
    this.table = table;
    this.rule = rule;
    this.policy = rule.policy();
    this.sketch = new AccessSketch(policy, node.nowMs());
    this.sweep = new KeySweep(executor, table);
  }

  @Override
  public void used(long hash, long nowMs) {
    sketch.use(hash, nowMs, true);
  }

  @Override
  public void stored(long hash, long nowMs) {
    sketch.use(hash, nowMs, false);
  }

  @Override
  public OptionalInt frequency(long hash, long nowMs) {
    return policy.isLfu() ? OptionalInt.of(sketch.score(hash, nowMs)) : OptionalInt.empty();
  }

  @Override
  public void written() {
    if (!dirty) {
      dirty = true;
      if (running.compareAndSet(false, true)) {
        Thread.ofVirtual().name("evictor").start(this::run);
      }
    }
  }

  EvictionRule rule() {
    return rule;
  }

  void rule(EvictionRule changed) {
    rule = changed;
    written();
  }

  long estimatedBytes() {
    return estimatedBytes;
  }

  void close() {
    closed = true;
  }

  private void run() {
    try {
      do {
        work();
        running.set(false);
      } while (dirty && !closed && running.compareAndSet(false, true));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void work() throws InterruptedException {
    int failures = 0;
    for (boolean more = true; (more || dirty) && !closed && failures < MAX_FAILURES;) {
      dirty = false;
      try {
        more = node.whileOpen(this::step);
        if (!more) {
          // The write that woke this thread may not be in the table yet.
          Thread.sleep(estimatedBytes > rule.budgetBytes() / 2 ? NEAR_PAUSE : FAR_PAUSE);
          more = node.whileOpen(this::step);
        }
      } catch (NotLeaderException | RefusalException | StoreException | TableGoneException notNow) {
        LOG.debug("Eviction in table {} waits: {}", table, notNow.getMessage());
        failures++;
        more = true;
        Thread.sleep(FAILURE_PAUSE);
      } catch (RuntimeException bug) {
        LOG.error("Eviction in table {} failed", table, bug);
        failures = MAX_FAILURES;
      }
    }
  }

  /** Does a bounded piece of work. Returns whether there is more. */
  boolean step() {
    EvictionRule now = rule;
    long keys = keys(now);
    node.fit(sketch, keys);
    long target = (long) (TARGET * node.budgetOf(this));
    if (!hadKeys && keys > MAX_KEYS_TO_SWEEP && WorkingSet.isNeeded(executor.store())) {
      startFromMeteredSize(now, keys, target);
    }
    hadKeys |= keys > 0;
    noteWrites(now, target);
    estimatedBytes = (long) (keys * sweep.meanBytes());
    if (keys == 0) {
      return false;
    }
    if (sweep.isAssumed() && estimatedBytes > target) {
      // The metered size may include large values that were deleted since.
      if (sweep.progress() < FIRST_LOOK_KEYS) {
        sweepPage(now);
        return true;
      }
      sweep.checkAssumption();
    }
    if (estimatedBytes > target && keys <= MAX_KEYS_TO_SWEEP && sweep.isOutgrown(keys)) {
      sweepPage(now);
      return true;
    }
    if (sweep.knowsMean() && estimatedBytes > target && fruitlessKeys <= keys + now.slots().size()) {
      evictSome(now, (long) Math.ceil((estimatedBytes - target) / sweep.meanBytes()),
          (double) estimatedBytes / target);
      return true;
    }
    boolean unknown = !sweep.knowsMean() && fruitlessKeys <= 2 * (keys + now.slots().size())
        && (sweep.progress() < FIRST_LOOK_KEYS || estimatedBytes > target / 2);
    if (unknown || sweep.isUnsettled() || sweepCreditBytes > Math.min(target / SAMPLES, 1 << 18)) {
      sweepPage(now);
      return true;
    }
    return false;
  }

  /**
   * The metered size may still include keys that were evicted before the wake, so it never causes an eviction by itself. A table that
   * seems to be above its budget is swept first.
   */
  private void startFromMeteredSize(EvictionRule now, long keys, long target) {
    double metered = now.share() * (double) node.meteredBytes(table);
    if (metered > 0 && TARGET * metered <= (double) target) {
      sweep.assume(Math.min(metered, (double) target) / (double) keys);
    }
  }

  private long keys(EvictionRule now) {
    return now.slots().stream().mapToLong(slot -> executor.store().keysAbout(table, slot, slot)).sum();
  }

  private void noteWrites(EvictionRule now, long target) {
    long total = now.slots().stream().mapToLong(slot -> executor.store().made(table, slot).bytes()).sum();
    long written = Math.max(0, total - loggedBytes);
    loggedBytes = total;
    upperBoundBytes += written;
    if (upperBoundBytes > target) {
      // The rest of this circle and one more are enough for whatever was written meanwhile.
      sweepCreditBytes = Math.min(sweepCreditBytes + SAMPLES * written, 2 * Math.max(estimatedBytes, target));
    }
  }

  private void sweepPage(EvictionRule now) {
    long nowMs = node.nowMs();
    long sampledBefore = sampledKeys;
    List<KeySweep.Seen> page = sweep.next(now.slots(), keys(now));
    // By the mean, so that keys which have grown do not use up the credit before their circle ends.
    sweepCreditBytes = Math.max(0, sweepCreditBytes - (long) (page.size() * sweep.meanBytes()));
    for (KeySweep.Seen seen : page) {
      if (policy.coversAllKeys() || seen.expireAtMs() != 0) {
        long hash = SlotStatistics.hash(seen.key().array());
        candidates.offer(
            new Candidates.Candidate(score(hash, seen.expireAtMs(), nowMs), hash, seen.slot(), seen.key()));
        sampledKeys++;
      }
    }
    fruitlessKeys = sampledKeys > sampledBefore && sweep.knowsMean()
        ? 0
        : fruitlessKeys + Math.max(1, page.size());
    if (sweep.progress() == 0 && sweep.knowsMean() && !sweep.isAssumed()) {
      upperBoundBytes = (long) (sweep.meanBytes() * keys(now));
      sweepCreditBytes = upperBoundBytes < rule.budgetBytes() / 2 ? 0 : sweepCreditBytes;
    }
  }

  private long score(long hash, long expireAtMs, long nowMs) {
    if (policy.isLru() || policy.isLfu()) {
      return sketch.score(hash, nowMs);
    }
    return policy == EvictionPolicy.VOLATILE_TTL
        ? expireAtMs
        : ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
  }

  /** The further the table is above its target, the fewer keys each eviction is chosen from. */
  private void evictSome(EvictionRule now, long excessKeys, double fullness) {
    int samples = fullness > 1.15 ? 1 : fullness > 1.08 ? 2 : SAMPLES;
    sampledKeys = Math.min(sampledKeys, (long) SAMPLES * MAX_EVICTIONS_PER_STEP);
    int count = (int) Math.min(Math.min(excessKeys, MAX_EVICTIONS_PER_STEP), sampledKeys / samples);
    List<Candidates.Candidate> victims = candidates.take(count);
    if (victims.isEmpty()) {
      sampledKeys = count > 0 ? 0 : sampledKeys;
      sweepPage(now);
      return;
    }
    sampledKeys -= (long) victims.size() * samples;
    victims.stream().filter(victim -> now.slots().contains(victim.slot()))
        .collect(Collectors.groupingBy(Candidates.Candidate::slot)).forEach(this::evict);
  }

  private void evict(int slot, List<Candidates.Candidate> victims) {
    // The scores are compared first, because looking a key up counts as using it.
    long nowMs = node.nowMs();
    List<Candidates.Candidate> unused = victims.stream()
        .filter(victim -> !(policy.isLru() || policy.isLfu())
            || sketch.score(victim.hash(), nowMs) <= victim.score())
        .toList();
    for (int done = 0; done < unused.size();) {
      done += evictInOneRecord(slot, unused.subList(done, unused.size()), nowMs);
    }
  }

  private record Evicted(int tried, int deleted) {}

  /** Returns how many of the victims it took. A slot with search indexes deletes only a few in one record. */
  private int evictInOneRecord(int slot, List<Candidates.Candidate> victims, long nowMs) {
    Evicted evicted = executor.oneSlot().run(table, slot, executor.leadership().epoch(table, slot),
        Deletes.of((batch, keys) -> {
          int tried = new InternalKeys(batch, table, slot).deletesPerRecord(victims.size());
          int deleted = 0;
          for (Candidates.Candidate victim : victims.subList(0, tried)) {
            byte[] key = victim.key().array();
            if ((policy.coversAllKeys() || expires(keys, key)) && keys.delete(key)) {
              keys.announce('e', "evicted", key);
              sketch.forget(victim.hash(), nowMs);
              deleted++;
            }
          }
          return new Evicted(tried, deleted);
        }));
    node.countEvicted(table, slot, evicted.deleted);
    compactIfDue((long) (evicted.deleted * sweep.meanBytes()), nowMs);
    return evicted.tried;
  }

  private static boolean expires(KeySpace keys, byte[] key) {
    KeyHead head = keys.findHead(key);
    return head != null && head.expires();
  }

  /** A classic table is measured by its files, which keep deleted keys until a compaction. */
  private void compactIfDue(long evictedBytes, long nowMs) {
    evictedBytesToCompact += evictedBytes;
    if (!WorkingSet.isNeeded(executor.store()) && evictedBytesToCompact > rule.budgetBytes() / 2
        && nowMs - compactedAtMs > COMPACTION_INTERVAL_MS) {
      executor.store().compact(table);
      evictedBytesToCompact = 0;
      compactedAtMs = nowMs;
    }
  }

  AccessSketch sketch() {
    return sketch;
  }
}
