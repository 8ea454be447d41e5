package io.pika.node.search.query;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the leaders find and load for FT.SEARCH or FT.AGGREGATE.
 *
 * @param keys those of INKEYS, or null
 * @param sortBy a field or a distance; empty to sort by score
 * @param count how many of the first hits are needed
 */
public record Retrieval(Query query, QueryOptions options, @Nullable Set<Bytes> keys, String sortBy,
    Values.Direction direction,
    int count, List<Column> columns, Set<Detail> details, Highlighting highlighting) {
  private static final int MAX_COLUMNS = 1024;

  /** What results show beside keys and columns. */
  public enum Detail {
    WHOLE_DOCUMENT, SCORES, SORT_KEYS
  }

  /** A field, hash field, JSON path or distance, and its name in the results. */
  public record Column(String source, String name, Form form) {
    /** How a JSON path's matches are loaded. */
    public enum Form {
      OF_DIALECT, FIRST_VALUE, SORT_VALUE
    }

    /** Starts the name of a column that is loaded only if its JSON value is a number. Names also pass through RETURN, unlike forms. */
    public static final String NUMBER = "\0\0";

    public Column(String source, String name) {
      this(source, name, Form.OF_DIALECT);
    }

    /** Reads {@code source [AS name] ...}. */
    public static List<Column> takeAll(Args args, UnaryOperator<String> normalize) {
      List<Column> columns = new ArrayList<>();
      while (args.hasNext()) {
        String source = normalize.apply(args.takeText());
        columns.add(new Column(source, args.takeIf("AS") ? args.takeText() : source));
      }
      return columns;
    }
  }

  public Retrieval {
    Syntax.checkLimit(columns.size(), MAX_COLUMNS, "returned fields");
  }

  public static RefusalException unknownProperty(String name) {
    return new RefusalException("ERR Property " + Syntax.quoted(name) + " not loaded nor in schema");
  }

  public static String withoutAt(String name) {
    return name.startsWith("@") ? name.substring(1) : name;
  }

  public boolean hasContent() {
    return !columns.isEmpty() || details.contains(Detail.WHOLE_DOCUMENT);
  }

  /** Whether scores are shown or decide the order, and depend on statistics. */
  public boolean needsScoring() {
    return !query.words().isEmpty() && count > 0
        && (details.contains(Detail.SCORES) || (sortBy.isEmpty() && query.knn() == null));
  }

  /** The key breaks ties, so pages neither overlap nor depend on the slots. */
  public Comparator<Hit> order() {
    if (sortBy.isEmpty()) {
      return query.knn() == null
          ? Comparator.comparingDouble(Hit::score).reversed().thenComparing(Hit::key)
          : Hit.NEAREST_FIRST;
    }
    Comparator<Hit> byValue = (one, other) -> direction.compare(one.sortValue(), other.sortValue());
    return byValue.thenComparing(Hit::key, direction::compare);
  }
}
