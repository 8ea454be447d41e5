package io.pika.node.store.transfer;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedRows;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The keys and values of a slot as a storage server returns them, for code that reads them without a store. */
public final class StoredRows {
  /** The start of an entry that {@link #collections} needs. */
  public static final int HEAD_BYTES = 64;

  /**
   * The collections that hold a key's rows outside its entry.
   *
   * @param expiries the collection with the expiry times of a hash's fields; 0 if there is none
   */
  public record Collections(byte type, long elements, long expiries) {}

  private StoredRows() {}

  public static byte[] entryKey(byte[] key) {
    return Layout.meta(key);
  }

  /** The exclusive end of all entry keys. */
  public static byte[] entriesEnd() {
    return Layout.META_TO.clone();
  }

  public static byte[] userKey(byte[] entryKey) {
    return Layout.userKey(entryKey);
  }

  public static byte[] elementKey(long collection, byte[] name) {
    return Layout.element(collection, name);
  }

  /** The exclusive end of a collection's element keys. */
  public static byte[] elementsEnd(long collection) {
    return Layout.elementsTo(collection);
  }

  public static long collectionOf(byte[] elementKey) {
    return Layout.collectionOfElement(elementKey);
  }

  public static byte[] nameOf(byte[] elementKey) {
    return Layout.nameOf(elementKey);
  }

  /** The smallest key above this one. */
  public static byte[] after(byte[] key) {
    return Layout.after(key);
  }

  /** The result does not include the elements of a packed collection. */
  public static Entry decode(byte[] entry) {
    return Layout.entry(entry);
  }

  /** Null unless the entry contains a collection's elements. */
  public static @Nullable ElementWalk packedElements(byte[] entry) {
    return Layout.isPacked(entry) ? PackedRows.of(entry).walk(Elements.FROM_START, null) : null;
  }

  /** Null if the entry contains the whole value. */
  public static @Nullable Collections collections(byte[] entry) {
    if (!Layout.hasSeparateRows(entry)) {
      return null;
    }
    Cleanup cleanup = Layout.hasCleanup(entry)
        ? Cleanup.read(ByteBuffer.wrap(entry).position(Layout.HEAD_BYTES))
        : null;
    return new Collections(entry[0], Layout.collectionOf(entry),
        cleanup instanceof Cleanup.ExpiringFields fields ? fields.index() : 0);
  }
}
