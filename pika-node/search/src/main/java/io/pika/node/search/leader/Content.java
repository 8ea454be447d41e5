package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.StoredDocument;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.query.VectorQuery;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.store.api.CacheMissException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads the returned fields of one hit, under its slot's lock. */
final class Content {
  private final Schema schema;
  private final Retrieval retrieval;
  private final SearchBudget budget;
  private final Map<Bytes, Bytes> fields = new LinkedHashMap<>(2);
  private long bytes;

  Content(Schema schema, Retrieval retrieval, SearchBudget budget) {
    this.schema = schema;
    this.retrieval = retrieval;
    this.budget = budget;
  }

  Hit load(Hit hit, StoredDocument document, Map<String, Double> distances) {
    VectorQuery knn = retrieval.query().knn();
    if (knn != null) {
      distances.put(knn.alias(), hit.distance());
    }
    boolean isWhole = retrieval.details().contains(Retrieval.Detail.WHOLE_DOCUMENT);
    if (isWhole) {
      distances.forEach((name, distance) -> add(Bytes.of(name), Values.bytes(distance).array()));
    }
    CacheMissException.forEach(retrieval.columns(), column -> add(Bytes.of(column.name()),
        distances.containsKey(column.source())
            ? Values.bytes(distances.get(column.source())).array()
            : column.source().equals("__key") ? hit.key().array() : value(document, column)));
    if (isWhole && document instanceof StoredDocument.Hash hash) {
      hash.forEach((name, value) -> add(Bytes.of(name), value));
    } else if (isWhole) {
      add(Bytes.of("$"), value(document, new Retrieval.Column("$", "$")));
    }
    return new Hit(hit.key(), hit.score(), hit.distance(), hit.sortValue(), fields);
  }

  private byte @Nullable [] value(StoredDocument document, Retrieval.Column column) {
    String source = column.source();
    // A path can be slow, and the slot is locked.
    budget.checkTime();
    Field field = schema.field(source);
    String identifier = field == null ? source : field.identifier();
    if (!(document instanceof StoredDocument.Json json)) {
      return document.value(identifier);
    }
    if (field == null && !source.startsWith("$")) {
      return null;
    }
    boolean hasAllMatches = retrieval.options().returnsAllMatches();
    if (column.name().startsWith(Retrieval.Column.NUMBER)) {
      JsonNode value = hasAllMatches ? json.firstElement(identifier) : json.firstMatch(identifier);
      return value.isNumber() ? StoredDocument.Json.shown(value) : null;
    }
    return switch (column.form()) {
      case FIRST_VALUE -> StoredDocument.Json.shown(json.firstElement(identifier));
      case SORT_VALUE -> json.sortValue(identifier);
      case OF_DIALECT -> hasAllMatches ? json.values(identifier) : json.value(identifier);
    };
  }

  private void add(Bytes name, byte @Nullable [] value) {
    if (value != null) {
      bytes += (long) Hit.OVERHEAD_BYTES + name.size() + value.length;
      budget.checkRoom(bytes);
      fields.putIfAbsent(name, Bytes.of(value));
    }
  }
}
