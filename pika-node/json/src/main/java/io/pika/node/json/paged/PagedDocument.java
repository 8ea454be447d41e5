package io.pika.node.json.paged;

import io.pika.core.model.FeatureLevel;
import io.pika.node.json.text.JsonLimits;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A large document that one command has opened. It is a collection of {@link Row}s, of which row 1 starts the root's {@link Directory}.
 *
 * <pre>head: | format u8 = 1 | last row number u32 | rows u32 | values u32 |    its size is the length of the text</pre>
 */
public final class PagedDocument {
  /** A document gets pages above this size, and loses them at half of it. */
  private static final int MAX_UNPAGED_BYTES = 64 << 10;
  /** Deep nesting can need so many rows that pages do not pay. At twice as many, which deletions can leave, the document is cut anew. */
  private static final int MIN_BYTES_PER_ROW = 256;
  private static final int BYTES_SPLIT_PER_MICROSECOND = 512;
  private static final int MAX_ROW_NUMBER = 1 << 30;
  private static final int ROOT_ROW = 1;
  private static final byte FORMAT = 1;

  private final KeySpace keys;
  private final Head head;
  private final long expireAtMs;
  private final RowReader reader;
  private @Nullable Container root;

  private record Head(long id, long textBytes, int lastNumber, int rows, long values) {
    Head after(RowChanges changes) {
      return new Head(id, textBytes + changes.byteGrowth(), changes.lastNumber(), rows + changes.rowGrowth(),
          values + changes.valueGrowth());
    }

    Entry entry(long expireAtMs) {
      byte[] own = ByteBuffer.allocate(1 + 3 * Integer.BYTES).put(FORMAT).putInt(lastNumber).putInt(rows)
          .putInt((int) values).array();
      return Entry.collection(Entry.PAGED_JSON, new CollectionHead(id, textBytes, own), expireAtMs);
    }
  }

  public PagedDocument(KeySpace keys, Entry entry) {
    CollectionHead stored = entry.head();
    ByteBuffer own = ByteBuffer.wrap(stored.own());
    if (own.get() != FORMAT) {
      throw new IllegalStateException(
          "paged JSON format " + own.get(0) + " needs a newer version of the node");
    }
    this.keys = keys;
    head = new Head(stored.id(), stored.size(), own.getInt(), own.getInt(), own.getInt());
    expireAtMs = entry.expireAtMs();
    reader = new RowReader(keys, keys.elements(head.id));
  }

  /** Stores compact text in place of whatever the key has. Returns false, and stores nothing, if the text is better kept in its entry. */
  public static boolean put(KeySpace keys, byte[] key, byte[] text, long expireAtMs) {
    if (text.length <= MAX_UNPAGED_BYTES || (text[0] != '{' && text[0] != '[')
        || keys.featureLevel() < FeatureLevel.LARGE_TABLES) {
      return false;
    }
    keys.work(text.length / BYTES_SPLIT_PER_MICROSECOND);
    RowChanges changes = new RowChanges(ROOT_ROW);
    Directory.write(changes, ROOT_ROW, Arrays.copyOf(text, 1), TextSplitter.split(text, 1, changes));
    if (changes.rowGrowth() > text.length / MIN_BYTES_PER_ROW) {
      return false;
    }
    // The rows count a comma after the root.
    Head head = new Head(keys.newCollection(), -1, 0, 0, 0).after(changes);
    changes.applyTo(keys.elements(head.id));
    keys.put(key, head.entry(expireAtMs));
    return true;
  }

  /** As it was opened. */
  public byte[] text() {
    reader.readAll();
    ByteBuffer out = ByteBuffer.allocate((int) head.textBytes);
    append(ROOT_ROW, out);
    if (out.hasRemaining()) {
      throw new IllegalStateException("the rows of a JSON document are shorter than its head says");
    }
    return out.array();
  }

  private void append(int row, ByteBuffer out) {
    Directory directory = Directory.read(reader, row);
    out.put(directory.opening());
    for (Part part : directory.parts()) {
      if (part.isDirectory()) {
        append(part.row(), out);
      } else {
        out.put(reader.read(part.row()).content());
      }
      out.put((byte) ',');
    }
    out.put(out.position() - 1, (byte) (directory.isObject() ? '}' : ']'));
  }

  /** Valid only during the command, because it reads pages as they are used. */
  public JsonNode root() {
    if (root == null) {
      root = new Container(reader, ROOT_ROW);
    }
    return root.node;
  }

  /** Writes the head and the rows that differ. Returns false, and writes nothing, if the tree has to be stored as a new document. */
  @SuppressWarnings("ReferenceEquality") // Only the very same node is backed by the pages.
  public boolean save(byte[] key, JsonNode tree) {
    if (root == null || tree != root.node || tree.isEmpty()) {
      return false;
    }
    RowChanges changes = new RowChanges(head.lastNumber);
    new ContainerWriter(root, 1, reader, changes).write(root.directory.opening());
    Head changed = head.after(changes);
    JsonLimits.checkBytes(changed.textBytes);
    JsonLimits.checkValues(changed.values);
    if (changed.textBytes < MAX_UNPAGED_BYTES / 2 || changed.rows > 2 * changed.textBytes / MIN_BYTES_PER_ROW
        || changed.lastNumber > MAX_ROW_NUMBER) {
      return false;
    }
    changes.applyTo(keys.elements(head.id));
    keys.put(key, changed.entry(expireAtMs));
    return true;
  }
}
