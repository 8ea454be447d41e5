package io.pika.node.search.aggregate;

import io.pika.node.search.query.Hit;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.proxy.protocol.Reply;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A row of an aggregation. It and every value that enters it count against the budget, until the row is released. */
final class ResultRow {
  private final Map<String, Optional<Object>> properties = new LinkedHashMap<>(4);
  private final SearchBudget budget;
  private Rank rank;
  private long heldBytes;

  ResultRow(Rank rank, SearchBudget budget) {
    this.rank = rank;
    this.budget = budget;
    hold((long) Hit.OVERHEAD_BYTES + rank.key().size());
  }

  private void hold(long bytes) {
    budget.hold(bytes);
    heldBytes += bytes;
  }

  void release() {
    budget.hold(-heldBytes);
    heldBytes = 0;
  }

  SearchBudget budget() {
    return budget;
  }

  Rank rank() {
    return rank;
  }

  void rerank(Rank changed) {
    rank = changed;
  }

  @Nullable
  Object get(String name) {
    Object value = properties.getOrDefault(name, Optional.empty()).orElse(null);
    budget.spend(Values.heapBytes(value) / 32);
    return value;
  }

  /** Also if its value is null. */
  boolean has(String name) {
    return properties.containsKey(name);
  }

  ResultRow with(String name, @Nullable Object value) {
    hold(name.length() + Values.heapBytes(value));
    properties.put(name, Optional.ofNullable(value));
    return this;
  }

  /** Does nothing if the row lacks the property. */
  void rename(String from, String to) {
    if (properties.containsKey(from)) {
      properties.put(to, properties.remove(from));
    }
  }

  ResultRow copy() {
    return only(properties.keySet());
  }

  /** A copy with only these properties. */
  ResultRow only(Collection<String> names) {
    ResultRow copy = new ResultRow(rank, budget);
    names.forEach(name -> copy.with(name, get(name)));
    return copy;
  }

  void write(RowWriter out) {
    rank.write(out);
    out.list(properties.entrySet(),
        (_, each) -> Values.write(out.text(each.getKey()), each.getValue().orElse(null)));
  }

  static ResultRow read(RowReader in, SearchBudget budget) {
    ResultRow row = new ResultRow(Rank.read(in), budget);
    for (int left = in.integer(); left > 0; left--) {
      row.with(in.text(), Values.read(in));
    }
    return row;
  }

  Reply.Map reply() {
    return Reply.map(properties.entrySet().stream()
        .flatMap(each -> Stream.of(Reply.bulk(each.getKey()), Values.reply(each.getValue().orElse(null))))
        .toList());
  }
}
