package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A transaction's collections under ids of its own. Stored ids are unique only within a slot, and a new collection has no slot yet. */
final class VirtualCollections {
  private final Journal journal;
  private final TransactionMemory.Account memory;
  private final ElementCache cache;
  /** An id is the position plus one. */
  private final List<BufferedElements> collections = new ArrayList<>();

  VirtualCollections(Journal journal, TransactionMemory.Account memory) {
    this.journal = journal;
    this.memory = memory;
    this.cache = new ElementCache(memory);
  }

  BufferedElements get(long id) {
    return collections.get(Math.toIntExact(id - 1));
  }

  long create() {
    return add(null);
  }

  /** Registers the collections of a stored key, and returns its entry with their virtual ids. */
  Entry open(SlotReads leader, byte[] key, Entry entry, List<ElementPage> pages) {
    return CollectionRef.mapIds(entry, (part, _) -> {
      ElementCache.Stored stored = cache.open(leader, new CollectionRef(key, part), entry.head().size());
      if (part == CollectionRef.Part.ELEMENTS) {
        pages.forEach(stored::add);
      }
      return add(stored);
    });
  }

  void assign(Entry entry, int slot) {
    CollectionRef.idsOf(entry).forEach(id -> get(id).assignTo(slot));
  }

  /** The collections that the writes use. */
  List<WriteSet.Declared> declare(List<Write> writes) {
    Set<Long> ids = new TreeSet<>();
    writes.forEach(write -> ids.addAll(write.collections()));
    return ids.stream().map(id -> new WriteSet.Declared(id, get(id).ref())).toList();
  }

  private long add(ElementCache.@Nullable Stored stored) {
    memory.reserve(2L * TransactionMemory.ITEM_BYTES);
    collections.add(new BufferedElements(collections.size() + 1L, journal, stored));
    return collections.size();
  }
}
