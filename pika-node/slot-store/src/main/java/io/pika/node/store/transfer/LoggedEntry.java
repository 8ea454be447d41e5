package io.pika.node.store.transfer;

import io.pika.node.store.api.Entry;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedEntry;
import io.pika.node.store.format.PackedRows;
import io.pika.proxy.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the change feed shows of an entry in the log. */
public final class LoggedEntry {
  /** The start of an entry that holds a string of 16 KB, or any packed collection. */
  public static final int MAX_BYTES = Layout.ENTRY_HEADER_BYTES + (16 << 10);

  private LoggedEntry() {}

  public static byte type(byte[] entry) {
    return Entry.shownType(entry[0]);
  }

  public static long expireAtMs(byte[] entry) {
    return Layout.expireAt(entry);
  }

  /** Of a whole entry. Nil unless the entry contains all that there is to say about its value. */
  public static Reply value(byte[] entry) {
    if (!Layout.isCollection(entry)) {
      // A JSON document starts with its format.
      return from(entry, Layout.ENTRY_HEADER_BYTES + (entry[0] == Entry.JSON ? 1 : 0));
    }
    if (!Layout.isPacked(entry) || Layout.hasCleanup(entry)) {
      return Reply.NIL;
    }
    PackedRows rows = PackedRows.of(entry);
    Stream<Integer> all = IntStream.range(0, rows.count()).boxed();
    return switch (entry[0]) {
      case Entry.HASH ->
        Reply.array(all.flatMap(row -> Stream.of(rows.name(row), rows.value(row))).map(Reply::bulk).toList());
      // After an insertion or removal in the middle, rows with position counts follow the elements.
      case Entry.LIST ->
        Reply.array(all.limit(Layout.sizeOf(entry)).map(row -> Reply.bulk(rows.value(row))).toList());
      case Entry.SET -> Reply.array(all.map(row -> from(rows.name(row), Integer.BYTES)).toList());
      case Entry.ZSET -> Reply.array(all.map(rows::name).filter(name -> name[0] == PackedEntry.SCORE_ROW)
          .flatMap(name -> Stream.of(from(name, PackedEntry.SCORE_PREFIX_BYTES), score(name))).toList());
      default -> Reply.NIL;
    };
  }

  private static Reply score(byte[] scoreRow) {
    long sortable = ByteBuffer.wrap(scoreRow).getLong(1);
    return Reply.doubleNumber(Double.longBitsToDouble(sortable < 0 ? sortable ^ Long.MIN_VALUE : ~sortable));
  }

  private static Reply from(byte[] bytes, int start) {
    return Reply.bulk(Arrays.copyOfRange(bytes, start, bytes.length));
  }
}
