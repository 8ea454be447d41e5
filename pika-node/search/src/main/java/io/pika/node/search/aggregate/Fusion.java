package io.pika.node.search.aggregate;

import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;

/**
 * The COMBINE clause of FT.HYBRID.
 *
 * @param window how many of each search's first hits count
 * @param constant what reciprocal rank fusion adds to a rank
 * @param alias the name of the combined score; empty if it has none
 */
record Fusion(Method method, int window, double constant, double textWeight, double vectorWeight,
    String alias) {
  static final Fusion DEFAULT = new Fusion(Method.RRF, 20, 60, 0.3, 0.7, "");

  /** By ranks, or by scores. */
  enum Method {
    RRF, LINEAR
  }

  static Fusion take(Args clause) {
    Method method = Syntax.choice(Method.class, "COMBINE method", clause.takeText());
    int window = DEFAULT.window;
    double constant = DEFAULT.constant;
    double alpha = Double.NaN;
    double beta = Double.NaN;
    String alias = "";
    for (Args args = Syntax.counted(clause); args.hasNext();) {
      String name = args.takeUpper();
      switch (method + " " + name) {
        case "RRF WINDOW", "LINEAR WINDOW" -> window = (int) args.takeLong(1, Integer.MAX_VALUE,
            Reply.error("ERR WINDOW must be a positive integer"));
        case "RRF YIELD_SCORE_AS", "LINEAR YIELD_SCORE_AS" -> alias = args.takeText();
        case "RRF CONSTANT" -> constant = args.takeDouble();
        case "LINEAR ALPHA" -> alpha = args.takeDouble();
        case "LINEAR BETA" -> beta = args.takeDouble();
        default -> throw Syntax.unsupported("argument of " + method, name);
      }
    }
    if (Double.isNaN(alpha) != Double.isNaN(beta)) {
      throw new RefusalException("ERR LINEAR needs both ALPHA and BETA, or neither");
    }
    return Double.isNaN(alpha)
        ? new Fusion(method, window, constant, DEFAULT.textWeight, DEFAULT.vectorWeight, alias)
        : new Fusion(method, window, constant, alpha, beta, alias);
  }

  /** What one search adds to a document's score. Ranks start at 1. */
  double part(int rank, double weightedScore) {
    return method == Method.RRF ? 1 / (constant + rank) : weightedScore;
  }
}
