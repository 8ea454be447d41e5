package io.pika.node.storage;

import io.pika.node.log.position.SlotSummary;
import java.util.List;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A compute node's reads of its table. Each read names a committed record boundary of the WAL, and sees exactly the records before it.
 * Keys are slot-relative. Keys and values have any size, and the caller owns the returned arrays.
 *
 * <p>Thread-safe. Calls block up to a deadline, within which they retry and fail over. Unreadable data is an error, never an absent key.
 */
@SuppressWarnings("ArrayRecordComponent") // The storage engine takes raw arrays; these records are never compared.
public interface TableReads extends AutoCloseable {
  /** Many more reads may run at once if their limits ask for at most these bytes, and these of one value. */
  int SMALL_READ_BYTES = 64 << 10;
  int SMALL_READ_VALUE_BYTES = 256 << 10;

  int MAX_HOT_SET_BYTES = 256 << 10;

  /** Opens tables without blocking. */
  interface Source {
    /**
     * Starts the reads of one activation.
     *
     * @param pin the oldest offset that may still be read; polled until the reads are closed. It must not block or decrease. Advance it
     *     for idle slots too, because garbage collection waits for it
     */
    TableReads open(int table, LongSupplier pin);
  }

  /** A slot as of a WAL offset. */
  record At(int slot, long walOffset) {}

  enum Direction {
    FORWARD, REVERSE
  }

  /** The keys in [from, to). A reverse scan starts at the last of them. */
  record Range(byte[] from, byte[] to, Direction direction) {}

  /**
   * Bounds a reply, which ends with the entry that reaches either of the first two limits.
   *
   * @param maxEntries positive
   * @param enoughBytes positive; counts the keys and values as returned
   * @param maxValueBytes longer values are truncated to this length
   */
  record Limits(int maxEntries, int enoughBytes, int maxValueBytes) {
    public static final Limits NONE = new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  /** A key and the first bytes of a value of {@code valueLength} bytes. */
  record Row(byte[] key, byte[] value, int valueLength) {
    /** Stands for a key whose read would have had to wait. */
    public static final Row NOT_READY = new Row(new byte[0], new byte[0], -2);

    public boolean isReady() { return valueLength >= 0; }

    public boolean isTruncated() { return value.length < valueLength; }
  }

  /** The first rows of a range, in scan order. A page that is not {@code complete} has at least one row; more may follow it. */
  record Page(List<Row> rows, boolean complete) {}

  /** The slots that have records before a committed record boundary. */
  SortedMap<Integer, SlotSummary> attach(long walOffset) throws StorageException;

  /** The rows of the first keys, at least one, with null for each absent key. */
  List<@Nullable Row> get(At at, List<byte[]> keys, Limits limits) throws StorageException;

  /** Like {@link #get}, but a key that would delay the others may be {@link Row#NOT_READY}. */
  default List<@Nullable Row> getReady(At at, List<byte[]> keys, Limits limits) throws StorageException {
    return get(at, keys, limits);
  }

  Page scan(At at, Range range, Limits limits) throws StorageException;

  /** Whether the storage server is in this process, so that {@link #getNow} and {@link #scanNow} can succeed. */
  default boolean isLocal() {
    return false;
  }

  /** Never blocks. A row that may lack its key, null for an absent key, or {@link Row#NOT_READY}. */
  default @Nullable Row getNow(At at, byte[] key, int maxValueBytes) {
    return Row.NOT_READY;
  }

  /** Never blocks. Null if the first row is not ready. */
  default @Nullable Page scanNow(At at, Range range, Limits limits) {
    return null;
  }

  /** Leaves up to {@link #MAX_HOT_SET_BYTES} for the next activation. Best effort, with a short deadline. */
  void saveHotSet(byte[] hotSet);

  /** What an earlier activation saved; empty if it is lost or unreachable. It may be outdated. */
  byte[] hotSet();

  @Override
  void close();
}
