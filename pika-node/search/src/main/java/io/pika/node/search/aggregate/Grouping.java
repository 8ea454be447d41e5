package io.pika.node.search.aggregate;

import io.pika.node.search.query.Hit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A GROUPBY step. A row whose property is a list joins the group of each item. */
record Grouping(List<String> by, List<Reducer> reducers) {
  List<ResultRow> apply(List<ResultRow> rows) {
    Map<List<Optional<?>>, List<ResultRow>> groups = new LinkedHashMap<>();
    rows.forEach(row -> assign(row, new ArrayList<>(), groups));
    List<ResultRow> reduced = new ArrayList<>();
    groups.forEach((key, group) -> {
      ResultRow row = new ResultRow(group.getFirst().budget());
      for (int i = 0; i < by.size(); i++) {
        row.with(by.get(i), key.get(i).orElse(null));
      }
      reducers.forEach(reducer -> row.with(reducer.name(), reducer.reduction().of(group)));
      reduced.add(row);
    });
    return reduced;
  }

  private void assign(ResultRow row, List<Optional<?>> key, Map<List<Optional<?>>, List<ResultRow>> groups) {
    if (key.size() == by.size()) {
      row.budget().hold(groups.containsKey(key) ? Long.BYTES : Hit.OVERHEAD_BYTES * (1L + key.size()));
      groups.computeIfAbsent(List.copyOf(key), _ -> new ArrayList<>()).add(row);
      return;
    }
    Object value = row.get(by.get(key.size()));
    for (Object item : value instanceof List<?> items ? items : Collections.singleton(value)) {
      key.add(Optional.ofNullable(item));
      assign(row, key, groups);
      key.removeLast();
    }
  }
}
