package io.pika.node.search.aggregate;

import io.pika.node.search.query.Hit;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An aggregation that is split between the leaders and the client's node. A leader passes its documents through the steps that take one
 * row at a time, and keeps only their groups or their first rows. The client's node merges those and runs the other steps. For one thread.
 */
public final class PartialAggregation {
  private final List<Step> steps;
  /** The index of the first step that needs more than one row. */
  private final int split;
  private final Accumulator<List<ResultRow>> kept;
  private final Function<Hit, ResultRow> toRow;
  private final SearchBudget budget;
  /** The rows that have reached that step. */
  private long passed;

  private PartialAggregation(List<Step> steps, int split, Accumulator<List<ResultRow>> kept,
      Function<Hit, ResultRow> toRow, SearchBudget budget) {
    this.steps = steps;
    this.split = split;
    this.kept = kept;
    this.toRow = toRow;
    this.budget = budget;
  }

  /** Empty if the steps need every row. */
  static Optional<PartialAggregation> of(List<Step> steps, Function<Hit, ResultRow> toRow,
      SearchBudget budget) {
    int split = (int) steps.stream().takeWhile(Step.PerRow.class::isInstance).count();
    if (split == steps.size()) {
      return Optional.empty();
    }
    Accumulator<List<ResultRow>> kept = steps.get(split) instanceof Step.Page page
        ? new FirstRows(page.order(), page.offset() + page.count(), ResultRow::copy, budget)
        : new Groups((Grouping) steps.get(split), budget);
    return Optional.of(new PartialAggregation(steps, split, kept, toRow, budget));
  }

  /** On a leader, for each matching document. */
  public void add(Hit hit) {
    ResultRow row = toRow.apply(hit);
    budget.spend(split);
    if (steps.subList(0, split).stream().allMatch(step -> ((Step.PerRow) step).passes(row))) {
      passed++;
      kept.add(row);
    }
    row.release();
  }

  public RowWriter write(RowWriter out) {
    kept.write(out.number(passed));
    return out;
  }

  /** On the client's node, for each leader. */
  public void merge(RowReader in) {
    passed += in.number();
    kept.merge(in);
  }

  public AggregateResult finish() {
    List<ResultRow> rows = kept.result();
    return kept instanceof Groups
        ? AggregateResult.of(steps.subList(split + 1, steps.size()), rows, rows.size(), budget)
        : AggregateResult.of(steps.subList(split, steps.size()), rows, passed, budget);
  }
}
