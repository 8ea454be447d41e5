package io.pika.node.command.reply;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.collection.SortedSetLayout;
import io.pika.node.type.MemberHash;
import io.pika.proxy.protocol.EncodedBulks;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyShape;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reply items that are plain parts of an element. Those of a packed collection are copied straight into their wire format. */
public enum BulkItems implements ElementReplies.Items {
  NAMES(0), VALUES(0), NAMES_AND_VALUES(0), SET_MEMBERS(MemberHash.BYTES),
  SORTED_SET_MEMBERS(SortedSetLayout.ORDER_BYTES);

  /** The part of a name that clients do not see. */
  private final int prefixBytes;

  BulkItems(int prefixBytes) {
    this.prefixBytes = prefixBytes;
  }

  @Override
  public void add(byte[] name, byte[] value, ReplyItems out) {
    if (hasName()) {
      out.add(prefixBytes == 0 ? name : Arrays.copyOfRange(name, prefixBytes, name.length));
    }
    if (hasValue()) {
      out.add(value);
    }
  }

  /** Returns the whole reply, or null without moving the walk if it could reach {@code maxBytes}. */
  @Nullable
  Reply encode(ElementWalk.InMemory walk, long maxElements, ReplyShape shape, long maxBytes) {
    int elements = (int) Math.min(maxElements, walk.remaining());
    int items = this == NAMES_AND_VALUES ? 2 * elements : elements;
    int bytes = walk.maxBytes(elements) - elements * prefixBytes;
    if (bytes + (long) items * ReplyItems.ITEM_BYTES >= maxBytes) {
      return null;
    }
    EncodedBulks bulks = new EncodedBulks(items, bytes);
    ElementWalk.Sink sink = bulks::append;
    for (int i = 0; i < elements && walk.next(); i++) {
      if (hasName()) {
        walk.readName(prefixBytes, sink);
      }
      if (hasValue()) {
        walk.readValue(sink);
      }
    }
    return switch (shape) {
      case ARRAY -> new Reply.Array(bulks);
      case SET -> new Reply.Set(bulks);
      case MAP -> new Reply.Map(bulks);
      case PAIRS -> new Reply.Pairs(bulks);
    };
  }

  private boolean hasName() {
    return this != VALUES;
  }

  private boolean hasValue() {
    return this == VALUES || this == NAMES_AND_VALUES;
  }
}
