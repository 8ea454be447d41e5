package io.pika.node.search.aggregate;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A step of an aggregation. */
sealed interface Step permits Step.PerRow, Step.Page, Grouping {
  List<ResultRow> apply(List<ResultRow> rows);

  /** A step that needs only one row at a time. */
  sealed interface PerRow extends Step {
    /** May change the row. Returns whether it stays. */
    boolean passes(ResultRow row);

    @Override
    default List<ResultRow> apply(List<ResultRow> rows) {
      return rows.stream().filter(this::passes).toList();
    }
  }

  /** Sets a property. */
  record Apply(Consumer<ResultRow> change) implements PerRow {
    @Override
    public boolean passes(ResultRow row) {
      change.accept(row);
      return true;
    }
  }

  /** Drops rows. */
  record Filter(Predicate<ResultRow> condition) implements PerRow {
    @Override
    public boolean passes(ResultRow row) {
      return condition.test(row);
    }
  }

  /** A SORTBY and a LIMIT, in either order. The sort is stable. */
  record Page(Comparator<ResultRow> order, int offset, int count) implements Step {
    static final Page FIRST_TEN = new Page((_, _) -> 0, 0, 10);

    @Override
    public List<ResultRow> apply(List<ResultRow> rows) {
      return rows.stream().sorted(order).skip(offset).limit(count).toList();
    }
  }
}
