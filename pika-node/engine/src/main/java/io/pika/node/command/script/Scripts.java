package io.pika.node.command.script;

import io.pika.node.command.registry.TableSlots;
import io.pika.node.script.LibrarySet;
import io.pika.node.script.ScriptRunner;
import io.pika.node.script.cache.ScriptCache;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What scripts need of their node.
 *
 * @param tables by table id
 */
public record Scripts(ScriptCache cache, ScriptRunner runner, IntFunction<TableSlots> tables,
    Libraries libraries, ScriptUsers users, ScriptListeners listeners) {
  private static final long MS = 1000;
  private static final long MEMORY_BYTES = 64L << 20;

  /** For an engine without clients. */
  public Scripts(ScriptCache cache, ScriptRunner runner, IntFunction<TableSlots> tables, Libraries libraries,
      ScriptUsers users) {
    this(cache, runner, tables, libraries, users, ScriptListeners.NONE);
  }

  /** Those of each table. */
  public interface Libraries {
    /** May block while one is read that this node has not run yet. */
    LibrarySet of(int table);

    /** Does not block; null: one has to be read. */
    default @Nullable LibrarySet ifRead(int table) {
      return null;
    }
  }

  /** For a node of one slot, without a clock: no script is stopped for its time. */
  public static Scripts ofDefaults() {
    ScriptRunner runner = new ScriptRunner(new ScriptRunner.Bounds(() -> MS, () -> MEMORY_BYTES), () -> 0);
    return new Scripts(new ScriptCache(), runner, table -> TableSlots.ONE, table -> LibrarySet.EMPTY,
        ScriptUsers.none());
  }
}
