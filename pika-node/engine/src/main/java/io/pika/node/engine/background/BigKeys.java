package io.pika.node.engine.background;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.slot.HeavyKeys;
import io.pika.node.store.slot.HeavyKeys.HeavyKey;
import io.pika.node.type.generic.KeySize;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The largest keys of a table in the slots that are led here. The store knows names; each is looked at when somebody asks, so what is
 * told is as it is now. Blocks for as many short looks as keys are asked for.
 */
public final class BigKeys {
  private final SlotExecutor executor;
  private final HeavyKeys heavy;

  /**
   * A key as it is now.
   *
   * @param elements of a string 0
   * @param bytes of a collection about, see {@link KeySize}
   */
  public record BigKey(int slot, Bytes name, byte type, long elements, long bytes) {}

  public BigKeys(SlotExecutor executor) {
    this.executor = executor;
    this.heavy = executor.store().heavyKeys();
  }

  /** The largest first; without those in slots that a long command holds. */
  public List<BigKey> largest(int table, int most) {
    List<BigKey> found = new ArrayList<>();
    for (HeavyKey key : heavy.of(table)) {
      if (found.size() == most) {
        break;
      }
      if (!executor.isHeld(table, key.slot())) {
        BigKey now = look(table, key);
        if (now == null) {
          heavy.forget(table, key);
        } else {
          found.add(now);
        }
      }
    }
    found.sort(Comparator.comparingLong(BigKey::bytes).reversed());
    return found;
  }

  /** Null: it is not there any more, not big, or not led here. */
  private @Nullable BigKey look(int table, HeavyKey key) {
    long epoch = executor.leadership().epoch(table, key.slot());
    if (epoch == 0) {
      return null;
    }
    byte[] name = key.name().array();
    @Nullable BigKey[] found = {null};
    try {
      executor.oneSlot().runIgnoringLock(table, key.slot(), epoch, (batch, keys) -> {
        Entry entry = keys.find(name);
        if (entry != null && heavy.found(table, key.slot(), name, entry)) {
          found[0] = new BigKey(key.slot(), key.name(), entry.shownType(),
              !entry.hasElements() ? 0 : entry.head().size(), KeySize.bytes(keys, name, entry));
        }
        return true;
      });
    } catch (NotLeaderException | RefusalException gone) {
      return null;
    }
    return found[0];
  }
}
