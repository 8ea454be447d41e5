package io.pika.node.search.aggregate;

import io.pika.node.search.query.Retrieval;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;

/** The VSIM clause of FT.HYBRID, which it translates to the query language. */
final class VectorClause {
  /** The name of the distance in that query. */
  static final String DISTANCE = "__hybrid_distance";

  private final Field field;
  private final String parameter;
  private final StringBuilder attributes = new StringBuilder("$YIELD_DISTANCE_AS:" + DISTANCE);
  private long neighbors = 10;
  /** NaN in a KNN search. */
  private double radius = Double.NaN;
  private String filter = "*";
  private String alias = "";

  /** Reads what follows VSIM. */
  VectorClause(Args args, Schema schema) {
    String name = args.takeText();
    Field named = schema.field(Retrieval.withoutAt(name));
    if (named == null || named.type() != Field.Type.VECTOR) {
      throw new RefusalException("ERR Expected a VECTOR field, but " + Syntax.quoted(name) + " is none");
    }
    this.field = named;
    this.parameter = args.takeText();
    if (!parameter.startsWith("$")) {
      throw new RefusalException("ERR VSIM takes its vector as a parameter, such as $vector");
    }
    if (args.takeIf("KNN")) {
      takeKnn(Syntax.counted(args));
    } else if (args.takeIf("RANGE")) {
      takeRange(Syntax.counted(args));
    }
    if (args.takeIf("FILTER")) {
      takeFilter(args);
    }
    if (args.takeIf("YIELD_SCORE_AS")) {
      alias = args.takeText();
    }
  }

  private void takeKnn(Args args) {
    neighbors = 0;
    while (args.hasNext()) {
      String name = args.takeUpper();
      switch (name) {
        case "K" -> neighbors = args.takeLong(1, Long.MAX_VALUE, Reply.error("ERR Invalid K value"));
        case "EF_RUNTIME" -> attributes.append(";$EF_RUNTIME:")
            .append(args.takeLong(1, Integer.MAX_VALUE, Reply.error("ERR Invalid EF_RUNTIME value")));
        // It lets Redis's shards return fewer neighbors. Every leader here returns all.
        case "SHARD_K_RATIO" -> args.takeDouble();
        default -> throw Syntax.unsupported("argument of KNN", name);
      }
    }
    if (neighbors == 0) {
      throw new RefusalException("ERR Missing required argument K");
    }
  }

  private void takeRange(Args args) {
    while (args.hasNext()) {
      String name = args.takeUpper();
      switch (name) {
        case "RADIUS" -> radius = args.takeDouble();
        // Range queries are exact.
        case "EPSILON" -> args.takeDouble();
        default -> throw Syntax.unsupported("argument of RANGE", name);
      }
    }
    if (Double.isNaN(radius) || radius < 0) {
      throw new RefusalException("ERR RANGE needs a RADIUS of at least 0");
    }
  }

  /** The query alone, or a count, the query and its options. */
  private void takeFilter(Args clause) {
    Args ahead = new Args(clause.request(), clause.request().size() - clause.remaining());
    if (!ahead.takeText().matches("\\d+")) {
      filter = clause.takeText();
      return;
    }
    Args args = Syntax.counted(clause);
    filter = args.takeText();
    while (args.hasNext()) {
      String name = args.takeUpper();
      switch (name) {
        case "POLICY" -> attributes.append(";$HYBRID_POLICY:")
            .append(args.takeIf("ADHOC") ? "ADHOC_BF" : escaped(args.takeText()));
        case "BATCH_SIZE" -> args.takeLong();
        default -> throw Syntax.unsupported("argument of FILTER", name);
      }
    }
  }

  /** It must be a valid query by itself. */
  String filter() {
    return filter;
  }

  /** The name of the similarity in results; empty if it is not returned. */
  String alias() {
    return alias;
  }

  String query(int window) {
    String name = "@" + escaped(field.name());
    String vector = "$" + escaped(parameter.substring(1));
    return Double.isNaN(radius)
        ? "(%s)=>[KNN %d %s %s]=>{%s}".formatted(filter, Math.min(neighbors, window), name, vector,
            attributes)
        : "(%s) %s:[VECTOR_RANGE %s %s]=>{%s}".formatted(filter, name, radius, vector, attributes);
  }

  private static String escaped(String word) {
    return word.replaceAll("[^\\w]", "\\\\$0");
  }

  /** Redis's formulas. That of IP grows with the distance. */
  double similarity(double distance) {
    return switch (field.vector().metric()) {
      case L2 -> 1 / (1 + distance);
      case IP -> (1 + distance) / 2;
      case COSINE -> (2 - distance) / 2;
    };
  }
}
