package io.pika.node.search.aggregate;

import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.proxy.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A row of an aggregation. Every value that enters it counts against the budget. */
record ResultRow(Map<String, Optional<Object>> properties, SearchBudget budget) {
  ResultRow(SearchBudget budget) {
    this(new LinkedHashMap<>(4), budget);
  }

  @Nullable
  Object get(String name) {
    Object value = properties.getOrDefault(name, Optional.empty()).orElse(null);
    budget.spend(Values.heapBytes(value) / 32);
    return value;
  }

  ResultRow with(String name, @Nullable Object value) {
    budget.hold(name.length() + Values.heapBytes(value));
    properties.put(name, Optional.ofNullable(value));
    return this;
  }

  Reply reply() {
    return Reply.map(properties.entrySet().stream()
        .flatMap(each -> Stream.of(Reply.bulk(each.getKey()), Values.reply(each.getValue().orElse(null))))
        .toList());
  }
}
