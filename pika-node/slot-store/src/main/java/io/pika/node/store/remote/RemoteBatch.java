package io.pika.node.store.remote;

import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A flush: for each slot, the changes of its frozen memtable and then its header. The changes stream into the cache under a version that
 * only the commit publishes, which avoids a second copy of the memtable. They cannot be discarded, so a failed batch must be repeated, as the
 * flusher does. The uncommitted changes of a closed table are skipped, so that it cannot fail the flush of the others.
 */
final class RemoteBatch implements EngineBatch {
  private final RemoteEngine engine;
  private final List<Runnable> atCommit = new ArrayList<>();
  private final Map<RemoteSlot, Optional<SlotPatch>> patches = new HashMap<>();
  private long bytes;

  RemoteBatch(RemoteEngine engine) {
    this.engine = engine;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    bytes += (long) key.length + value.length;
    if (RemoteEngine.isSlotData(key)) {
      patch(key).ifPresent(patch -> patch.set(Layout.relative(key), value));
      return;
    }
    byte[] ownKey = key.clone();
    byte[] ownValue = value.clone();
    atCommit.add(() -> engine.local.put(ownKey, ownValue));
    if (Layout.tableOf(key) != Layout.OWN_TABLE) {
      RemoteSlot slot = engine.slot(key);
      patch(key).ifPresent(patch -> {
        patch.finishPage();
        atCommit.add(() -> slot.endFlush(Layout.header(ownValue).index()));
      });
      patches.remove(slot);
    }
  }

  @Override
  public void delete(byte[] key) {
    bytes += key.length;
    if (RemoteEngine.isSlotData(key)) {
      patch(key).ifPresent(patch -> patch.set(Layout.relative(key), null));
    } else {
      byte[] ownKey = key.clone();
      atCommit.add(() -> engine.local.remove(ownKey));
    }
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    bytes += (long) from.length + to.length;
    int table = Layout.tableOf(from);
    if (Arrays.equals(from, Layout.tableFrom(table))) {
      atCommit.add(() -> engine.drop(table));
    } else {
      patch(from).ifPresent(patch -> patch.deleteRange(Layout.relative(from), Layout.relative(to)));
    }
  }

  private Optional<SlotPatch> patch(byte[] key) {
    return patches.computeIfAbsent(engine.slot(key), slot -> slot.beginFlush(engine.table(key).wal));
  }

  @Override
  public boolean isEmpty() { return bytes == 0; }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public void commit() {
    if (!patches.isEmpty()) {
      throw new IllegalStateException("the changes of a slot must end with its header");
    }
    atCommit.forEach(Runnable::run);
  }

  @Override
  public void close() {
    atCommit.clear();
  }
}
