package io.pika.node.reshard;

import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.load.LoadStep;
import io.pika.node.load.LoadStep.Part;
import io.pika.node.storage.StorageException;
import io.pika.node.store.transfer.StoredRows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes keys of the target equal to those of one snapshot of the source. Every step writes absolute values, so it may be repeated.
 *
 * @param pace called for every key and row; it may pause, or throw to cancel
 */
record KeyCopier(Snapshot source, TargetSlots target, Runnable pace) {
  /** Copies a key whole. A null entry deletes it. */
  void copy(int slot, byte[] key, byte @Nullable [] entry) throws StorageException {
    pace.run();
    int to = target.slotOf(key);
    StoredRows.Collections ids = entry == null ? null : StoredRows.collections(entry);
    if (entry == null) {
      target.add(to, LoadStep.DELETE, key);
    } else if (ids == null) {
      target.add(to, LoadStep.PUT, key, entry);
    } else {
      target.add(to, LoadStep.BEGIN, key);
      OpenKey open = new OpenKey(to, () -> target.add(to, LoadStep.CONTINUE, key));
      copyRange(slot, ids.elements(), Part.ELEMENTS, new DirtyKeys.Range(Bytes.EMPTY, Bytes.EMPTY), open);
      if (ids.expiries() != 0) {
        copyRange(slot, ids.expiries(), Part.EXPIRIES, new DirtyKeys.Range(Bytes.EMPTY, Bytes.EMPTY), open);
      }
      target.add(to, LoadStep.END, entry);
    }
    target.sendIfFull(to);
  }

  /** A collection whose steps may span requests. */
  private record OpenKey(int slot, Runnable reopen) {}

  private void addRow(OpenKey open, LoadStep step, byte[]... arguments) {
    pace.run();
    target.add(open.slot, step, arguments);
    if (target.sendIfFull(open.slot)) {
      open.reopen.run();
    }
  }

  private void copyRange(int slot, long collection, Part part, DirtyKeys.Range range, OpenKey open)
      throws StorageException {
    source.elements(slot, collection, range.from().array(), range.to().array(),
        (name, value) -> addRow(open, LoadStep.PUT_ROW, part.encode(), name, value));
  }

  /**
   * Copies what has changed since a checkpoint. Of a large collection, that is only the changed elements.
   *
   * <p>An interrupted attempt may have copied keys beyond the checkpoint. The scan overwrites those that still exist, so only their
   * deletes are needed here.
   */
  void copyChanges(DirtyKeys dirty, Checkpoint since) throws StorageException {
    for (Map.Entry<Integer, SortedMap<Bytes, DirtyKeys.Key>> ofSlot : dirty.keys().entrySet()) {
      int slot = ofSlot.getKey();
      List<Bytes> covered = new ArrayList<>();
      for (Map.Entry<Bytes, DirtyKeys.Key> key : ofSlot.getValue().entrySet()) {
        if (since.covers(slot, key.getKey())) {
          covered.add(key.getKey());
        } else if (key.getValue().deleted()) {
          copy(slot, key.getKey().array(), null);
        }
      }
      Set<Bytes> patchable = patchable(dirty, slot, covered, since.offset());
      source.lookUp(slot, entryKeys(covered), Integer.MAX_VALUE, (index, entry) -> {
        Bytes key = covered.get(index);
        StoredRows.Collections kept = requireNonNull(ofSlot.getValue().get(key)).kept();
        if (entry != null && kept != null && patchable.contains(key)
            && kept.equals(StoredRows.collections(entry))) {
          patch(dirty, slot, key.array(), entry, kept);
        } else {
          copy(slot, key.array(), entry);
        }
      });
    }
  }

  /** The keys that already had their collections at the earlier offset. */
  private Set<Bytes> patchable(DirtyKeys dirty, int slot, List<Bytes> keys, long earlierOffset)
      throws StorageException {
    Map<Bytes, DirtyKeys.Key> changes = requireNonNull(dirty.keys().get(slot));
    List<Bytes> candidates = keys.stream().filter(key -> {
      StoredRows.Collections kept = requireNonNull(changes.get(key)).kept();
      return kept != null && !dirty.rows(slot, kept.elements()).isOverflowed()
          && !dirty.rows(slot, kept.expiries()).isOverflowed();
    }).toList();
    Set<Bytes> patchable = new HashSet<>();
    new Snapshot(source.reads(), earlierOffset).lookUp(slot, entryKeys(candidates), StoredRows.HEAD_BYTES,
        (index, entry) -> {
          StoredRows.Collections earlier = entry == null ? null : StoredRows.collections(entry);
          if (earlier != null && earlier.equals(requireNonNull(changes.get(candidates.get(index))).kept())) {
            patchable.add(candidates.get(index));
          }
        });
    return patchable;
  }

  private static List<byte[]> entryKeys(List<Bytes> keys) {
    return keys.stream().map(key -> StoredRows.entryKey(key.array())).toList();
  }

  private void patch(DirtyKeys dirty, int slot, byte[] key, byte[] entry, StoredRows.Collections ids)
      throws StorageException {
    int to = target.slotOf(key);
    OpenKey open = new OpenKey(to, () -> target.add(to, LoadStep.PATCH, key, entry));
    open.reopen.run();
    patchRows(slot, ids.elements(), Part.ELEMENTS, dirty.rows(slot, ids.elements()), open);
    if (ids.expiries() != 0) {
      patchRows(slot, ids.expiries(), Part.EXPIRIES, dirty.rows(slot, ids.expiries()), open);
    }
    target.add(to, LoadStep.END, entry);
    target.sendIfFull(to);
  }

  private void patchRows(int slot, long collection, Part part, DirtyKeys.Rows rows, OpenKey open)
      throws StorageException {
    for (DirtyKeys.Range range : rows.mergedRanges()) {
      addRow(open, LoadStep.DELETE_RANGE, part.encode(), range.from().array(), range.to().array());
      copyRange(slot, collection, part, range, open);
    }
    List<byte[]> keys = rows.names.stream().map(name -> StoredRows.elementKey(collection, name.array()))
        .toList();
    source.lookUp(slot, keys, Integer.MAX_VALUE, (index, value) -> {
      byte[] name = StoredRows.nameOf(keys.get(index));
      if (value == null) {
        addRow(open, LoadStep.DELETE_ROW, part.encode(), name);
      } else {
        addRow(open, LoadStep.PUT_ROW, part.encode(), name, value);
      }
    });
  }
}
