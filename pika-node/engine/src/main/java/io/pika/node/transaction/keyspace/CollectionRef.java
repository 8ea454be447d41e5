package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import java.util.List;

/** Names a stored collection by its key, because an id is valid only in the command that has found it. */
@SuppressWarnings("ArrayRecordComponent") // The arrays are shared and never compared.
record CollectionRef(byte[] key, Part part) {
  /** The collections that one entry can refer to. */
  enum Part {
    ELEMENTS, FIELD_EXPIRIES
  }

  interface IdMapper {
    long map(Part part, long id);
  }

  /** The entry with each of its collection ids replaced. */
  static Entry mapIds(Entry entry, IdMapper ids) {
    if (!entry.isCollection()) {
      return entry;
    }
    CollectionHead head = entry.head();
    long id = ids.map(Part.ELEMENTS, head.id());
    Cleanup cleanup = head.cleanup();
    if (cleanup instanceof Cleanup.ExpiringFields(long dueMs, long latestMs, long count, long index)) {
      cleanup = new Cleanup.ExpiringFields(dueMs, latestMs, count, ids.map(Part.FIELD_EXPIRIES, index));
    }
    return Entry.collection(entry.type(), new CollectionHead(id, head.size(), head.own(), cleanup),
        entry.expireAtMs());
  }

  static List<Long> idsOf(Entry entry) {
    if (!entry.isCollection()) {
      return List.of();
    }
    CollectionHead head = entry.head();
    return head.cleanup() instanceof Cleanup.ExpiringFields fields
        ? List.of(head.id(), fields.index())
        : List.of(head.id());
  }

  static CollectionRef read(Decoder in) {
    return new CollectionRef(in.bytes(), in.flag() ? Part.FIELD_EXPIRIES : Part.ELEMENTS);
  }

  Encoder write(Encoder out) {
    return out.bytes(key).flag(part == Part.FIELD_EXPIRIES);
  }

  /** The collection's id in its slot. */
  long resolve(KeySpace slot) {
    Entry entry = slot.find(key);
    List<Long> ids = entry == null ? List.of() : idsOf(entry);
    int index = part == Part.ELEMENTS ? 0 : 1;
    if (index >= ids.size()) {
      throw new IllegalStateException("a collection disappeared while a transaction held its slot");
    }
    return ids.get(index);
  }
}
