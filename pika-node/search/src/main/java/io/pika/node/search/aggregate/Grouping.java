package io.pika.node.search.aggregate;

import java.util.List;

/** A GROUPBY step. */
record Grouping(List<String> by, List<Reducer> reducers) implements Step {
  @Override
  public List<ResultRow> apply(List<ResultRow> rows) {
    if (rows.isEmpty()) {
      return rows;
    }
    Groups groups = new Groups(this, rows.getFirst().budget());
    int position = 0;
    for (ResultRow row : rows) {
      row.rerank(Rank.at(position++));
      groups.add(row);
      row.release();
    }
    return groups.result();
  }
}
