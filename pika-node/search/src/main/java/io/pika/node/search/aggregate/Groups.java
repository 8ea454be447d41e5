package io.pika.node.search.aggregate;

import io.pika.node.search.query.Hit;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The groups of a GROUPBY, in the order of their first rows. A row whose property is a list joins the group of each item. */
final class Groups implements Accumulator<List<ResultRow>> {
  private final Grouping step;
  private final SearchBudget budget;
  private final Map<List<Optional<?>>, Group> groups = new LinkedHashMap<>();

  /** Its row has the grouped properties, and the rank of its first member. */
  private record Group(ResultRow row, List<Accumulator<Optional<Object>>> reductions) {}

  Groups(Grouping step, SearchBudget budget) {
    this.step = step;
    this.budget = budget;
  }

  @Override
  public void add(ResultRow row) {
    assign(row, new ArrayList<>());
  }

  private void assign(ResultRow row, List<Optional<?>> key) {
    if (key.size() == step.by().size()) {
      group(key, row.rank()).reductions.forEach(reduction -> reduction.add(row));
      return;
    }
    Object value = row.get(step.by().get(key.size()));
    for (Object item : itemsOf(value)) {
      key.add(Optional.ofNullable(item));
      assign(row, key);
      key.removeLast();
    }
  }

  /** An empty list counts as a missing value. */
  private static Collection<?> itemsOf(@Nullable Object value) {
    if (value instanceof List<?> items) {
      return items.isEmpty() ? Collections.singleton(null) : items;
    }
    return Collections.singleton(value);
  }

  private Group group(List<Optional<?>> key, Rank member) {
    budget.spend(1L + step.reducers().size());
    Group group = groups.get(key);
    if (group == null) {
      budget.hold(Hit.OVERHEAD_BYTES * (1L + key.size() + step.reducers().size()));
      group = new Group(new ResultRow(member, budget),
          step.reducers().stream().map(reducer -> reducer.start().apply(budget)).toList());
      for (int i = 0; i < key.size(); i++) {
        group.row.with(step.by().get(i), key.get(i).orElse(null));
      }
      groups.put(List.copyOf(key), group);
    }
    group.row.rerank(group.row.rank().min(member));
    return group;
  }

  @Override
  public void write(RowWriter out) {
    out.number(groups.size());
    groups.forEach((key, group) -> {
      out.list(key, (_, value) -> Values.write(out, value.orElse(null)));
      group.row.rank().write(out);
      group.reductions.forEach(reduction -> reduction.write(out));
    });
  }

  @Override
  public void merge(RowReader in) {
    for (int left = in.integer(); left > 0; left--) {
      List<Optional<?>> key = in.list(_ -> Optional.ofNullable(Values.read(in)));
      group(key, Rank.read(in)).reductions.forEach(reduction -> reduction.merge(in));
    }
  }

  @Override
  public List<ResultRow> result() {
    for (Group group : groups.values()) {
      for (int i = 0; i < group.reductions.size(); i++) {
        group.row.with(step.reducers().get(i).name(), group.reductions.get(i).result().orElse(null));
      }
    }
    return groups.values().stream().map(Group::row).sorted(Comparator.comparing(ResultRow::rank)).toList();
  }
}
