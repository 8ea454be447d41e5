package io.pika.node.search.query;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.MarkedText.Summary;
import io.pika.node.search.query.MarkedText.Tags;
import io.pika.node.search.query.Retrieval.Column;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The HIGHLIGHT and SUMMARIZE options of FT.SEARCH. They are set while the command is parsed. */
public final class Highlighting {
  /** Stands for the fields that no FIELDS names. */
  private static final String OTHERS = "";

  private final Map<String, Tags> tags = new HashMap<>();
  private final Map<String, Summary> summaries = new HashMap<>();

  void takeTags(Args args, Schema schema) {
    List<String> names = takeFields(args, schema);
    Tags own = args.takeIf("TAGS") ? new Tags(args.takeText(), args.takeText()) : Tags.BOLD;
    names.forEach(name -> tags.put(name, own));
  }

  void takeSummary(Args args, Schema schema) {
    List<String> names = takeFields(args, schema);
    Summary own = Summary.DEFAULT;
    for (int before = -1; before != args.remaining();) {
      before = args.remaining();
      own = new Summary(args.takeIf("FRAGS") ? ParsedSearch.takeCount(args) : own.fragments(),
          args.takeIf("LEN") ? ParsedSearch.takeCount(args) : own.words(),
          args.takeIf("SEPARATOR") ? args.takeText() : own.separator());
    }
    for (String name : names) {
      summaries.put(name, own);
    }
  }

  private static List<String> takeFields(Args args, Schema schema) {
    if (schema.keyType() == Schema.KeyType.JSON) {
      throw new RefusalException("ERR HIGHLIGHT/SUMMARIZE is not supported with JSON indexes");
    }
    List<Bytes> names = args.takeIf("FIELDS") ? Syntax.rest(Syntax.counted(args)) : List.of();
    return names.isEmpty() ? List.of(OTHERS) : names.stream().map(Bytes::utf8).toList();
  }

  /** Rewrites the text fields of a loaded hit. As in Redis, a word that matches in one field is marked in all. */
  public Hit apply(Hit hit, Retrieval retrieval, DocumentMatch match) {
    if (tags.isEmpty() && summaries.isEmpty()) {
      return hit;
    }
    List<Clause.Text> words = match.matchedWords(retrieval.query().filter()).toList();
    long bytes = hit.fieldBytes();
    for (Map.Entry<Bytes, Bytes> each : hit.fields().entrySet()) {
      String name = each.getKey().utf8();
      Field field = fieldOf(name, retrieval);
      if (field != null && field.type() == Field.Type.TEXT) {
        Tags marks = settingOf(tags, name, field);
        Summary summary = settingOf(summaries, name, field);
        if (marks != null || summary != null) {
          MarkedText text = new MarkedText(each.getValue().utf8(), field, words, match);
          text.render(marks, summary).map(Bytes::of).ifPresent(each::setValue);
          bytes += each.getValue().size();
          match.budget().checkRoom(bytes);
        }
      }
    }
    return hit;
  }

  private static @Nullable Field fieldOf(String shownName, Retrieval retrieval) {
    Schema schema = retrieval.options().schema;
    String source = retrieval.columns().stream().filter(column -> column.name().equals(shownName))
        .map(Column::source).findFirst().orElse(shownName);
    Field named = schema.field(source);
    return named != null
        ? named
        : schema.fields().stream()
            .filter(field -> field.type() == Field.Type.TEXT && field.identifier().equals(source)).findFirst()
            .orElse(null);
  }

  private static <T> @Nullable T settingOf(Map<String, T> settings, String shownName, Field field) {
    return settings.get(
        settings.containsKey(shownName)
            ? shownName
            : settings.containsKey(field.name()) ? field.name() : OTHERS);
  }
}
