package io.pika.node.search.aggregate;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A step of an aggregation. */
sealed interface Step permits Step.PerRow, Step.Sort, Step.Limit, Grouping {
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

  /** A stable sort. */
  record Sort(Comparator<ResultRow> order) implements Step {
    @Override
    public List<ResultRow> apply(List<ResultRow> rows) {
      return rows.stream().sorted(order).toList();
    }
  }

  /** Keeps one page. */
  record Limit(int offset, int count) implements Step {
    @Override
    public List<ResultRow> apply(List<ResultRow> rows) {
      return rows.stream().skip(offset).limit(count).toList();
    }
  }
}
