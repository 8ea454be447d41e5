package io.pika.node.search.command;

import io.pika.node.search.index.IndexState;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.VectorSpec;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The reply of FT.INFO. Some clients read it by position, so it keeps Redis's fields for structures in memory, with zeros. */
final class IndexReport {
  private static final List<String> OF_MEMORY = List.of("inverted_sz_mb", "vector_index_sz_mb",
      "total_inverted_index_blocks",
      "offset_vectors_sz_mb", "doc_table_size_mb", "sortable_values_size_mb", "key_table_size_mb",
      "records_per_doc_avg",
      "bytes_per_record_avg", "offsets_per_term_avg", "offset_bits_per_record_avg");

  private final List<Reply> items = new ArrayList<>();

  private IndexReport() {}

  static Reply of(Catalog.Index index, IndexState state, long keysToBackfill) {
    Schema schema = index.schema();
    IndexReport report = new IndexReport().text("index_name", index.name())
        .put("index_options",
            texts(schema.options().stream().filter(option -> !option.equals(Schema.SKIP_INITIAL_SCAN))))
        .put("index_definition", definition(schema))
        .put("attributes", Reply.array(schema.fields().stream().map(IndexReport::attribute).toList()))
        .put("num_docs", Reply.of(state.documents())).put("max_doc_id", Reply.of(state.documents()))
        .put("num_terms", Reply.ZERO)
        .put("num_records", Reply.of(state.records()));
    OF_MEMORY.forEach(name -> report.put(name, Reply.doubleNumber(0)));
    List<String> failure = state.lastFailure().isEmpty() ? List.of("N/A", "N/A") : state.lastFailure();
    report.put("hash_indexing_failures", Reply.of(state.failures()))
        .put("indexing", Reply.of(Long.signum(keysToBackfill)))
        .put("percent_indexed",
            Reply.doubleNumber(
                keysToBackfill == 0 ? 1 : (double) state.documents() / (state.documents() + keysToBackfill)))
        .put("gc_stats", Reply.map()).put("cursor_stats", Reply.map());
    // Clients rebuild the definition from this reply and compare it with their own.
    if (schema.hasOwnStopWords()) {
      report.put("stopwords_list", texts(schema.analyzer().stopWords().stream().sorted()));
    }
    return report
        .put("Index Errors", new IndexReport().put("indexing failures", Reply.of(state.failures()))
            .text("last indexing error", failure.getFirst())
            .text("last indexing error key", failure.getLast()).map())
        .map();
  }

  private static Reply definition(Schema schema) {
    IndexReport report = new IndexReport().text("key_type", schema.keyType())
        .put("prefixes", Values.reply(schema.prefixes()))
        .put("default_score", Reply.doubleNumber(schema.score()))
        .text("default_language", Analyzer.fold(schema.analyzer().language().name()));
    if (!schema.scoreField().isEmpty()) {
      report.text("score_field", schema.scoreField());
    }
    return report.map();
  }

  private static Reply attribute(Field field) {
    IndexReport report = new IndexReport().text("identifier", field.identifier())
        .text("attribute", field.name()).text("type", field.type());
    switch (field.type()) {
      case TEXT -> report.put("WEIGHT", Reply.doubleNumber(field.weight()));
      case TAG -> report.text("SEPARATOR", field.separator());
      case VECTOR -> {
        VectorSpec vector = field.vector();
        report.text("algorithm", vector.algorithm()).text("data_type", vector.encoding())
            .put("dim", Reply.of(vector.dimensions()))
            .text("distance_metric", vector.metric());
        if (vector.algorithm() == VectorSpec.Algorithm.HNSW) {
          report.put("M", Reply.of(vector.links())).put("ef_construction", Reply.of(vector.buildEffort()))
              .put("ef_runtime", Reply.of(vector.effort()));
        }
      }
      default -> {
      }
    }
    boolean impliesUnf = field.has(Field.Option.SORTABLE) && !field.isNormalized();
    Reply.Array flags = texts(Stream.of(Field.Option.values())
        .filter(option -> field.has(option) || (option == Field.Option.UNF && impliesUnf))
        .map(Field.Option::name));
    return new Reply.ByProtocol(
        Reply.array(Stream.concat(report.items.stream(), flags.items().stream()).toList()),
        report.put("flags", flags).map());
  }

  private static Reply.Array texts(Stream<String> texts) {
    return Reply.array(texts.map(Reply::bulk).toList());
  }

  private IndexReport text(String name, Object value) {
    return put(name, Reply.bulk(value.toString()));
  }

  private IndexReport put(String name, Reply value) {
    Collections.addAll(items, Reply.simple(name), value);
    return this;
  }

  private Reply map() {
    return Reply.map(items);
  }
}
