package io.pika.node.history;

import io.pika.node.storage.TableReads;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.storage.format.ChangeRows.Position;
import io.pika.node.store.transfer.LoggedEntry;
import io.pika.node.type.generic.AnyKey;
import io.pika.proxy.protocol.Reply;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One committed change, and the position that follows it. */
record Change(Position next, long timeMs, int slot, TableReads.Row row) {
  private static final Reply PUT = Reply.bulk("put");
  private static final Reply DELETE = Reply.bulk("delete");
  private static final Reply FLUSH = Reply.bulk("flush");
  private static final Reply NO_TYPE = Reply.bulk("none");

  /** Null for a flush. */
  byte @Nullable [] key() {
    return row.key()[0] == ChangeRows.FLUSH ? null : Arrays.copyOfRange(row.key(), 1, row.key().length);
  }

  int bytes() {
    return row.key().length + row.value().length;
  }

  /** Cursor, time, key, type, operation, value, expiry time and slot. */
  Reply toReply(String cursor, byte @Nullable [] key) {
    byte[] entry = row.value();
    boolean exists = entry.length > 0;
    long expireAtMs = exists ? LoggedEntry.expireAtMs(entry) : 0;
    Reply removal = key == null ? FLUSH : DELETE;
    return Reply.array(Reply.bulk(cursor), Reply.of(timeMs), Reply.bulkOrNil(key),
        exists ? Reply.bulk(AnyKey.typeName(LoggedEntry.type(entry))) : NO_TYPE, exists ? PUT : removal,
        exists && !row.isTruncated() ? LoggedEntry.value(entry) : Reply.NIL,
        expireAtMs == 0 ? Reply.NIL : Reply.of(expireAtMs), Reply.of(slot));
  }
}
