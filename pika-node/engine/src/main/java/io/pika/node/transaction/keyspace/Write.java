package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.Entry;
import java.util.List;

/** One buffered call of {@link KeySpace} or {@link Elements}. Collection ids are the transaction's own. */
@SuppressWarnings("ArrayRecordComponent") // The arrays are shared and never compared.
sealed interface Write {
  record Put(byte[] key, Entry entry) implements Write {}

  record Delete(byte[] key) implements Write {}

  record DeleteEmptied(byte[] key) implements Write {}

  record Rename(byte[] from, byte[] to) implements Write {}

  record Expire(byte[] key, long atMs) implements Write {}

  record Clear() implements Write {}

  record Announce(char type, String name, byte[] key) implements Write {}

  record Publish(boolean toShard, byte[] channel, byte[] content) implements Write {}

  sealed interface OfElements extends Write {
    long id();
  }

  record PutElement(long id, byte[] name, byte[] value) implements OfElements {}

  record AddElement(long id, byte[] name, byte[] value) implements OfElements {}

  record DeleteElement(long id, byte[] name) implements OfElements {}

  record DeleteElements(long id, NameRange range) implements OfElements {}

  default List<Long> collections() {
    if (this instanceof Put put) {
      return CollectionRef.idsOf(put.entry);
    }
    return this instanceof OfElements write ? List.of(write.id()) : List.of();
  }

  default long heapBytes() {
    return (long) TransactionMemory.ITEM_BYTES + switch (this) {
      case Put put -> put.key.length + put.entry.value().length;
      case Delete delete -> delete.key.length;
      case DeleteEmptied delete -> delete.key.length;
      case Rename rename -> rename.from.length + rename.to.length;
      case Expire expire -> expire.key.length;
      case Clear _ -> 0;
      case Announce event -> event.key.length;
      case Publish message -> message.channel.length + message.content.length;
      case PutElement put -> put.name.length + put.value.length;
      case AddElement add -> add.name.length + add.value.length;
      case DeleteElement delete -> 2 * delete.name.length;
      case DeleteElements delete -> delete.range.from().length + delete.range.to().length;
    };
  }
}
