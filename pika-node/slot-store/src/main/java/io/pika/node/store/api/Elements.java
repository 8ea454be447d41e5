package io.pika.node.store.api;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one collection, in the byte order of their names. What a name and a value are is the type's
 * business. The same rules as for {@link KeySpace}: under the slot's lock, within a command, arrays are shared.
 * Reads may go to the disk; none of them loads more than what is asked for.
 */
public interface Elements {
  /** The first name. */
  byte[] FROM_START = {};
  /** What a storage server meters for an element beside its name and value: two lengths, a tag and the collection's id. */
  int ROW_BYTES = 2 * Integer.BYTES + 1 + Long.BYTES;

  /**
   * An in-memory form of some of a collection's rows, such as a search tree over them. The store may keep it between commands, see
   * {@link #takeDecoded}. It must not refer to the command that built it.
   */
  interface DecodedRows {
    /** Whether it depends on the rows whose names begin with this byte. */
    boolean dependsOn(byte prefix);

    /** The heap that it takes now. */
    long bytes();
  }

  byte @Nullable [] get(byte[] name);

  /** The same as to get something, and cheaper where values are long. */
  default boolean has(byte[] name) {
    return get(name) != null;
  }

  void put(byte[] name, byte[] value);

  /**
   * The same as to put, of an element that is certainly not there. If it is deleted soon, RocksDB never hears of it and walks need not step
   * over it. Of one that is there, the old value would come back then.
   */
  void add(byte[] name, byte[] value);

  /** An absent one is no error. */
  void delete(byte[] name);

  /** Deletes a range with one effect, whatever the number of elements in it. @param to exclusive; null: to the end */
  void deleteRange(byte[] from, byte @Nullable [] to);

  /** Upwards from before the first name at or after {@code from}. Close it. @param to exclusive; null: to the end */
  ElementWalk walk(byte[] from, byte @Nullable [] to);

  /** Downwards from behind the last name before {@code to}. Close it. @param to null: from the end */
  ElementWalk walkBack(byte[] from, byte @Nullable [] to);

  /**
   * The name of some element in a range; null: it is empty. A few seeks, whatever the number of elements; evenly
   * drawn where names are evenly spread, as hashes are.
   *
   * @param to exclusive; null: to the end
   */
  byte @Nullable [] random(byte[] from, byte @Nullable [] to, RandomGenerator random);

  /**
   * What is in a range now, to be read when the slot's lock is not held any more. Costs what the write tier has of the
   * range, not what RocksDB has. Null: too many are open already.
   *
   * @param to exclusive; null: to the end
   */
  @Nullable
  ElementSnapshot snapshot(byte[] from, byte @Nullable [] to);

  /**
   * Removes and returns what was last given to {@link #keepDecoded}. Returns null if it was evicted, or if one of its rows has since been
   * written, deleted or rolled back.
   */
  default @Nullable DecodedRows takeDecoded() {
    return null;
  }

  /** Whether the elements are stored in their key's entry, instead of as rows of their own. */
  default boolean isPacked() {
    return false;
  }

  /** The size up to which {@link #keepDecoded} is likely to keep an object. */
  default long decodedBytesMax() {
    return 0;
  }

  /** Offers an object that matches the current rows, for later commands. A collection has at most one. */
  default void keepDecoded(DecodedRows rows) {
    // Caching is optional.
  }
}
