package io.pika.node.search.index;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.Schema;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.RefusalException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One index in one slot, under the slot's lock. */
public record IndexRows(KeySpace slot, Schema schema, Elements rows) {
  public IndexRows(KeySpace slot, Catalog.Index index) {
    this(slot, index.schema(), slot.elements(index.number()));
  }

  public IndexState state() {
    byte[] stored = rows.get(RowNames.state());
    return stored == null ? IndexState.EMPTY : IndexState.read(new RowReader(stored));
  }

  /** About how many keys the backfill has yet to visit; 0 only if it has finished. */
  public long keysToBackfill() {
    byte[] cursor = rows.get(RowNames.backfill());
    return cursor == null ? 0 : Math.max(1, slot.keys() - new RowReader(cursor).number());
  }

  byte @Nullable [] storedRow(Bytes key) {
    return rows.get(RowNames.join(RowNames.documents(), key.array()));
  }

  /** Also of a document that has expired. */
  public Optional<Long> numberOf(Bytes key) {
    return Optional.ofNullable(storedRow(key)).map(row -> DocumentRow.decode(row).number())
        .filter(number -> number != DocumentRow.NO_NUMBER);
  }

  /** Null if the key is not indexed, or has expired. */
  public @Nullable DocumentRow document(Bytes key) {
    byte[] stored = storedRow(key);
    return stored == null ? null : document(key, stored);
  }

  /** The same for a row that has been read. */
  public @Nullable DocumentRow document(Bytes key, byte[] stored) {
    DocumentRow row = DocumentRow.decode(stored);
    try {
      return row.isOutdated(slot.nowMs()) ? new DocumentAnalysis(slot, schema).row(key.array()) : row;
    } catch (RefusalException unfitForAnAddedField) {
      return null;
    }
  }

  static byte[] encodeVector(float[] vector) {
    ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * vector.length).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return bytes.array();
  }

  public static void decodeVector(byte[] stored, float[] into) {
    ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(into);
  }
}
