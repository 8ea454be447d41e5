package io.pika.node.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pika.node.geo.GeoPoint;
import io.pika.node.hash.MurmurHash64;
import io.pika.node.json.path.Match;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Field.Option;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Turns a document into its {@link DocumentRow} and vectors. A value that does not fit its field throws {@link RefusalException}. */
final class DocumentAnalysis {
  private static final int MAX_SORT_KEY = 256;
  private static final int MAX_TEXT = 4 << 20;
  private static final int CHARACTERS_PER_MICROSECOND = 16;

  private final KeySpace slot;
  private final Schema schema;
  private final Map<Integer, float[]> vectors = new HashMap<>();
  private int words;
  private int terms;
  private long characters;

  DocumentAnalysis(KeySpace slot, Schema schema) {
    this.slot = slot;
    this.schema = schema;
  }

  /** Null unless the key is a document of this index. */
  @Nullable
  DocumentRow row(byte[] key) {
    StoredDocument document = StoredDocument.open(slot, key, schema.keyType());
    if (document == null) {
      return null;
    }
    List<byte[]> fields = new ArrayList<>();
    CacheMissException.forEach(schema.fields(), field -> {
      FieldValues values = document instanceof StoredDocument.Json json
          ? fromJson(field, json)
          : fromHash(field, document);
      fields.add(values == null ? new byte[0] : values.encode());
    });
    return new DocumentRow(document.changesAtMs(), score(document), words, fields);
  }

  /** The default one also replaces a score that is no number. */
  private double score(StoredDocument document) {
    byte[] text = schema.scoreField().isEmpty() ? null : document.value(schema.scoreField());
    double score = text == null ? Double.NaN : Numbers.parseDouble(text);
    return Double.isNaN(score) ? schema.score() : score;
  }

  float[] vector(Field field) {
    return requireNonNull(vectors.get(field.number()));
  }

  private @Nullable FieldValues fromHash(Field field, StoredDocument hash) {
    byte[] value = hash.value(field.identifier());
    if (value == null) {
      return null;
    }
    return field.type() == Field.Type.VECTOR
        ? ofVector(field, field.vector().fromBlob(value))
        : ofTexts(field, List.of(new String(value, UTF_8)));
  }

  private @Nullable FieldValues fromJson(Field field, StoredDocument.Json json) {
    List<JsonNode> found = json.document().find(requireNonNull(field.path())).stream().map(Match::value)
        .toList();
    List<JsonNode> matches = found.stream().filter(value -> !value.isNull()).toList();
    if (matches.isEmpty()) {
      return null;
    }
    List<JsonNode> values = matches.size() == 1 && matches.getFirst().isArray()
        ? matches.getFirst().valueStream().filter(value -> !value.isNull()).toList()
        : matches;
    if (field.type() == Field.Type.VECTOR) {
      return ofVector(field, field.vector().fromJson(values));
    }
    boolean isBooleanTag = field.type() == Field.Type.TAG && found.size() == 1
        && found.getFirst().isBoolean();
    if (!isBooleanTag && !values.stream()
        .allMatch(field.type() == Field.Type.NUMERIC ? JsonNode::isNumber : JsonNode::isString)) {
      throw new RefusalException(
          "ERR Invalid JSON type for the " + field.type() + " field " + Syntax.quoted(field.name()));
    }
    return ofTexts(field, values.stream().map(JsonNode::asString).toList());
  }

  private FieldValues ofVector(Field field, float[] vector) {
    vectors.put(field.number(), vector);
    return new FieldValues(Long.toHexString(MurmurHash64.of(IndexRows.encodeVector(vector), 0)), List.of(),
        List.of(), List.of());
  }

  private FieldValues ofTexts(Field field, List<String> texts) {
    String first = texts.isEmpty() || field.type() == Field.Type.NUMERIC ? "" : texts.getFirst();
    String sortKey = first.substring(0, Math.min(first.length(), MAX_SORT_KEY));
    FieldValues values = new FieldValues(field.has(Option.UNF) ? sortKey : field.foldTag(sortKey),
        new ArrayList<>(),
        new ArrayList<>(), new ArrayList<>());
    for (String text : texts) {
      characters += text.length();
      Syntax.checkLimit(characters, MAX_TEXT, "indexed characters in a document");
      slot.work(1 + text.length() / CHARACTERS_PER_MICROSECOND);
      Analyzer.checkWords(++terms);
      switch (field.type()) {
        case TEXT -> addWords(field, text, values.terms());
        case TAG -> addTags(field, text, values.terms());
        case GEO -> addPoint(text, values.numbers());
        default -> values.numbers().add(Syntax.number(text));
      }
    }
    if (field.type() == Field.Type.TEXT && !field.has(Option.NOSTEM)) {
      UnaryOperator<String> stemmer = schema.analyzer().stemmer();
      for (String word : values.terms()) {
        String stem = stemmer.apply(word);
        values.stems().add(stem.equals(word) ? "" : stem);
      }
    }
    return values;
  }

  private void addWords(Field field, String text, List<String> to) {
    if (!to.isEmpty()) {
      to.add(FieldValues.GAP);
    }
    List<String> found = text.isEmpty() && field.has(Option.INDEXEMPTY)
        ? List.of("")
        : schema.analyzer().words(text);
    words += found.size();
    terms += found.size();
    Analyzer.checkWords(terms);
    to.addAll(found);
  }

  private void addTags(Field field, String text, List<String> to) {
    for (int from = 0; from <= text.length();) {
      int separator = field.separator().isEmpty() ? -1 : text.indexOf(field.separator(), from);
      int end = separator < 0 ? text.length() : separator;
      String tag = field.separator().isEmpty() ? text : text.substring(from, end).strip();
      if (!tag.isEmpty() || field.has(Option.INDEXEMPTY)) {
        Analyzer.checkWords(++terms);
        to.add(field.foldTag(tag));
      }
      from = end + 1;
    }
  }

  private static void addPoint(String text, List<Double> to) {
    List<Double> point = Arrays.stream(text.strip().split("[, ]+", 2)).map(Syntax::number).toList();
    if (point.size() != 2 || !new GeoPoint(point.getFirst(), point.getLast()).isValid()) {
      throw new RefusalException("ERR Invalid geo coordinates " + Syntax.quoted(text));
    }
    to.addAll(point);
  }
}
