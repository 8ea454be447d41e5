package io.pika.manager.jobs.branch;

import io.pika.core.model.TableState;
import io.pika.manager.state.StateView;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows a table's name through restores in place, each of which has put another table behind it. */
public final class Ancestry {
  private Ancestry() {}

  /** The table that has the name of a branch's source now. */
  public static Optional<TableRecord> parent(StateView state, TableRecord branch) {
    Lineage lineage = branch.details().lineage();
    if (lineage == null || lineage.kind() != Lineage.Kind.BRANCH) {
      return Optional.empty();
    }
    TableRecord parent = live(state, lineage.sourceId());
    if (parent == null) {
      // The source may have been a replaced state that has expired.
      return Optional.ofNullable(state.table(lineage.sourceName()))
          .filter(named -> named.id() != branch.id());
    }
    // A branch of the replaced state itself was made under that state's own name.
    return Optional.of(parent.name().equals(lineage.sourceName()) ? parent : successor(state, parent));
  }

  private static TableRecord successor(StateView state, TableRecord table) {
    Lineage lineage = table.details().lineage();
    TableRecord next = lineage != null && lineage.replaced() ? live(state, lineage.sourceId()) : null;
    return next == null ? table : successor(state, next);
  }

  /** The table that continues what this one was at a time: itself, unless a restore in place has replaced it since. */
  public static TableRecord since(StateView state, TableRecord table, long atMs) {
    Lineage lineage = table.details().lineage();
    TableRecord next = lineage != null && lineage.replaced() && atMs <= lineage.atMs()
        ? live(state, lineage.sourceId())
        : null;
    return next == null ? table : since(state, next, atMs);
  }

  /** The table that had this one's name at a time, as far as the replaced states still exist. */
  public static TableRecord asOf(StateView state, TableRecord table, long atMs) {
    return state.tablesOf(table.tenant()).stream().filter(other -> {
      Lineage lineage = other.details().lineage();
      return other.state() == TableState.READY && lineage != null && lineage.replaced()
          && lineage.sourceId() == table.id() && atMs < lineage.atMs();
    }).findFirst().map(replaced -> asOf(state, replaced, atMs)).orElse(table);
  }

  private static @Nullable TableRecord live(StateView state, int id) {
    TableRecord table = state.table(id);
    return table == null || table.state() == TableState.DROPPING ? null : table;
  }
}
