package io.pika.node.store.cache;

import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.KeyHash;
import io.pika.node.store.memtable.Memtable;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one slot may believe of the {@link RowCache}. Everything under the slot's lock, unless it says otherwise.
 *
 * <p>Why what is found there is what RocksDB has, for every key of which no layer of the slot says anything; of others
 * nobody asks:
 * <ol>
 * <li>While no layer has the key, RocksDB's value of it does not change. What is read then, under the slot's lock, goes in
 * with the slot's moment.
 * <li>A layer's entries change RocksDB when a round writes them. Until then, and until the slot has let go of the layer,
 * it is looked at first. The flusher puts them in between the write that has them and that, with the moment at which it was
 * given the layer. A round that fails keeps the layer; it is written again as a whole.
 * <li>A range that is deleted is noted here when the command runs, before any layer has it, with a new moment: entries in it
 * that are older are not believed. That holds too for entries of an older layer that the flusher puts in later. What the
 * same layer has within the range was put there after it, so its moment is not older.
 * <li>A command that is taken back leaves its ranges here: an entry that is not believed is only read again. Its other
 * effects never left the layer.
 * <li>The whole of a collection is not noted when its key goes: its number is never given again, so nobody asks for
 * its elements.
 * <li>A table that is dropped takes its slots' states along; the state that is made for the next table with the same id has
 * another life.
 * </ol>
 * Snapshots walk over layers and RocksDB only. Recovery begins with nothing and notes ranges as commands do.
 */
public final class SlotRowCache {
  /** Ranges that are kept apart; with more, the slot begins again with nothing. */
  static final int MOST_RANGES = 32;

  /** What goes in under this is not older than ranges with the same stamp or a lower one. */
  public record Moment(long life, int stamp) {}

  private record Deleted(byte[] to, int stamp) {}

  /** A life that no slot has: {@link SlotBloomFilter} outlives theirs. */
  private static final long NO_LIFE = 0;

  private final RowCache tier;
  private final int table;
  private final SlotBloomFilter stored;
  private Moment now;
  /** By where they begin, inclusive; they neither overlap nor touch. */
  private @Nullable TreeMap<byte[], Deleted> deleted;

  /** @param stored what RocksDB may have of the slot */
  public SlotRowCache(RowCache tier, int table, SlotBloomFilter stored) {
    this.table = table;
    this.tier = tier;
    this.stored = stored;
    this.now = new Moment(tier.newLife(table), 0);
  }

  public long life() {
    return now.life();
  }

  public Moment moment() {
    return now;
  }

  /** RocksDB's value, or so many bytes of it at least, {@link RowCache#ABSENT}, or null: RocksDB knows. */
  public byte @Nullable [] get(HashedKey key, int most) {
    return get(key, most, byte[]::new);
  }

  /** @param arrays see {@link RowCache#get} */
  public byte @Nullable [] get(HashedKey key, int most, IntFunction<byte[]> arrays) {
    long hash = key.hash();
    byte[] known = tier.get(this, RowCache.hash(now.life(), hash), key.bytes(), most, arrays);
    return known == null && !mayBeStored(hash) ? RowCache.ABSENT : known;
  }

  /** Whether most keys that RocksDB does not have are known as such. */
  public boolean isFiltered() {
    return stored.isKnown();
  }

  /** False: RocksDB does not have the key. @param hash see {@link KeyHash} */
  public boolean mayBeStored(long hash) {
    return stored.mayHave(RowCache.hash(NO_LIFE, hash));
  }

  /**
   * What was read from RocksDB.
   *
   * @param value null: it does not have the key
   * @param most how much of it was asked for
   */
  public void put(byte[] key, byte @Nullable [] value, int most) {
    tier.offer(now, RowCache.hash(now.life(), key), key, value, most > Layout.HEAD_BYTES);
  }

  /** What a round has written, before the slot lets go of the layer. Without the slot's lock. */
  public void flushed(Moment taken, Memtable layer) {
    if (layer.deletesAll()) {
      stored.clear();
    }
    Flushed flushed = new Flushed(taken);
    layer.forEach(flushed);
    flushed.end();
  }

  /** Brings what was written into the read tier, some keys together. */
  private final class Flushed implements Memtable.Visitor {
    private static final int TOGETHER = 64;
    /** They are written over. */
    private static final BitSet NONE_READ = new BitSet();

    private final Moment taken;
    private final byte[][] keys = new byte[TOGETHER][];
    private final byte[][] values = new byte[TOGETHER][];
    private final long[] hashes = new long[TOGETHER];
    private final long[] storedHashes = new long[TOGETHER];
    private int count;

    Flushed(Moment taken) {
      this.taken = taken;
    }

    @Override
    public void entry(byte[] key, byte[] value) {
      if (key[0] == Layout.EXPIRY) {
        return;
      }
      keys[count] = key;
      values[count] = value;
      long hash = KeyHash.of(key);
      storedHashes[count] = RowCache.hash(NO_LIFE, hash);
      hashes[count++] = RowCache.hash(taken.life(), hash);
      if (count == TOGETHER) {
        end();
      }
    }

    void end() {
      tier.readAhead(hashes, count, NONE_READ, new int[count]);
      int put = 0;
      for (int i = 0; i < count; i++) {
        tier.flushed(taken, hashes[i], keys[i], values[i]);
        if (values[i] != Memtable.DELETED) {
          storedHashes[put++] = storedHashes[i];
        }
      }
      stored.add(storedHashes, put);
      count = 0;
    }
  }

  /** A range is about to be deleted. */
  public void forget(byte[] from, byte[] to) {
    TreeMap<byte[], Deleted> ranges = deleted == null ? new TreeMap<>(Layout.ORDER) : deleted;
    byte[] low = from;
    byte[] high = to;
    for (Map.Entry<byte[], Deleted> each = touching(ranges, from, to); each != null; each = touching(ranges,
        from, to)) {
      low = Layout.ORDER.compare(each.getKey(), low) < 0 ? each.getKey() : low;
      high = Layout.ORDER.compare(each.getValue().to(), high) > 0 ? each.getValue().to() : high;
      ranges.remove(each.getKey());
    }
    if (ranges.size() == MOST_RANGES || now.stamp() == Integer.MAX_VALUE) {
      forgetAll();
      return;
    }
    now = new Moment(now.life(), now.stamp() + 1);
    ranges.put(low, new Deleted(high, now.stamp()));
    deleted = ranges;
  }

  private static Map.@Nullable Entry<byte[], Deleted> touching(NavigableMap<byte[], Deleted> ranges,
      byte[] from, byte[] to) {
    Map.Entry<byte[], Deleted> last = ranges.floorEntry(to);
    return last == null || Layout.ORDER.compare(last.getValue().to(), from) < 0 ? null : last;
  }

  /** Everything of the slot is about to be deleted, or there is too much to remember. */
  public void forgetAll() {
    now = new Moment(tier.newLife(table), 0);
    deleted = null;
  }

  /** The slot is not in memory any more. */
  public void close() {
    stored.forget();
  }

  /** Whether the key lies in a range that was deleted after that. */
  boolean isDeletedSince(byte[] key, int stamp) {
    if (deleted == null || stamp == now.stamp()) {
      return false;
    }
    Map.Entry<byte[], Deleted> range = deleted.floorEntry(key);
    return range != null && range.getValue().stamp() > stamp
        && Layout.ORDER.compare(key, range.getValue().to()) < 0;
  }
}
