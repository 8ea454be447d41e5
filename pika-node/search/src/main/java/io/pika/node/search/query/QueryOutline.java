package io.pika.node.search.query;

import io.pika.node.search.query.Clause.Proximity;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Syntax;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The text of FT.EXPLAIN: a parsed query as an indented tree, with Redis's names for its nodes. */
public final class QueryOutline {
  /** The buffer that doubles, its text, and the lines of the reply. */
  private static final long COPIES = 8;

  private final Retrieval retrieval;
  private final SearchBudget budget;
  private final StringBuilder out = new StringBuilder();
  private int depth;

  private QueryOutline(Retrieval retrieval, SearchBudget budget) {
    this.retrieval = retrieval;
    this.budget = budget;
  }

  public static String of(Retrieval retrieval, SearchBudget budget) {
    QueryOutline outline = new QueryOutline(retrieval, budget);
    Clause filter = retrieval.query().filter();
    VectorQuery knn = retrieval.query().knn();
    if (knn == null) {
      outline.add(filter);
    } else if (filter.equals(Clause.ALL)) {
      outline.line("VECTOR {" + nearest(knn) + "}");
    } else {
      outline.block("VECTOR {", List.of(filter));
      outline.append(" => {" + nearest(knn) + "}");
    }
    return outline.out.toString();
  }

  private void add(Clause clause) {
    switch (clause) {
      case Clause.And and -> intersection(and);
      case Clause.Or or -> union(or.parts());
      case Clause.Not not -> block("NOT{", List.of(not.inner()));
      case Clause.Maybe maybe -> block("OPTIONAL{", List.of(maybe.inner()));
      case Clause.Weighted weighted -> {
        add(weighted.inner());
        append(" => { $weight: " + Syntax.format(weighted.weight()) + "; }");
      }
      case Clause.Text text -> word(text);
      case Clause.Tag tag -> line(term(tag.term()));
      case Clause.Range range -> line(range(range));
      case Clause.Near near -> line(String.format(Locale.ROOT, "GEO %s:{%f,%f --> %f m}", near.field().name(),
          near.center().longitude(), near.center().latitude(), near.meters()));
      case Clause.Missing missing -> line("ISMISSING{" + missing.field().name() + "}");
      case Clause.WithinRange within -> {
        VectorQuery range = retrieval.query().ranges().get(within.number());
        line("VECTOR {Vectors that are within " + Syntax.format(range.bound()) + " distance radius"
            + source(range) + "}");
      }
    }
  }

  private void intersection(Clause.And and) {
    Proximity proximity = and.proximity();
    if (and.parts().isEmpty()) {
      line("<WILDCARD>");
    } else if (proximity.equals(Proximity.PHRASE)) {
      block("EXACT {", and.parts());
    } else {
      block("INTERSECT {", and.parts());
      if (!proximity.equals(Proximity.ANY)) {
        append(" => {" + (proximity.slop() == Integer.MAX_VALUE ? "" : " $slop: " + proximity.slop() + ";")
            + " $inorder: " + proximity.inOrder() + "; }");
      }
    }
  }

  private void union(List<Clause> parts) {
    if (parts.stream().allMatch(Clause.NONE::equals)) {
      line("<empty>");
    } else {
      block(parts.getFirst() instanceof Clause.Tag tag ? "TAG:@" + tag.field().name() + " {" : "UNION {",
          parts);
    }
  }

  private void word(Clause.Text text) {
    String scope = text.fields().equals(retrieval.options().textFields)
        ? ""
        : text.fields().stream().map(Field::name).collect(Collectors.joining("|", "@", ":"));
    if (!(text.term() instanceof Term.Word(String word, String stem)) || stem == null
        || text.fields().stream().allMatch(field -> field.has(Field.Option.NOSTEM))) {
      line(scope + term(text.term()));
      return;
    }
    line(scope + "UNION {");
    line("  " + scope + word);
    line("  " + scope + "+" + stem + "(expanded)");
    if (!stem.equals(word)) {
      line("  " + scope + stem + "(expanded)");
    }
    line("}");
  }

  private static String term(Term term) {
    return switch (term) {
      case Term.Word word -> word.text().isEmpty() ? "\"\"" : word.text();
      case Term.Prefix prefix -> "PREFIX{" + prefix.text() + "*}";
      case Term.Wildcard wildcard -> "WILDCARD{" + wildcard.pattern().text() + "}";
      case Term.Fuzzy fuzzy -> "FUZZY{" + fuzzy.text() + "}";
    };
  }

  /** A bound is kept inclusive. It is shown as the exclusive one next to it if that has fewer digits. */
  private static String range(Clause.Range range) {
    double below = Math.nextDown(range.min());
    double above = Math.nextUp(range.max());
    return "NUMERIC {" + (isShorter(below, range.min()) ? bound(below) + " <" : bound(range.min()) + " <=")
        + " @"
        + range.field().name()
        + (isShorter(above, range.max()) ? " < " + bound(above) : " <= " + bound(range.max()))
        + "}";
  }

  private static boolean isShorter(double one, double other) {
    return Double.toString(one).length() < Double.toString(other).length();
  }

  private static String bound(double number) {
    return Double.isFinite(number) ? String.format(Locale.ROOT, "%f", number) : Syntax.format(number);
  }

  private static String nearest(VectorQuery knn) {
    return "K=" + Syntax.format(knn.bound()) + " nearest vectors" + source(knn);
  }

  private static String source(VectorQuery query) {
    return " in vector index associated with field @" + query.field().name()
        + (query.alias().isEmpty() ? "" : ", yields distance as `" + query.alias() + "`");
  }

  private void block(String opening, List<Clause> parts) {
    line(opening);
    depth++;
    parts.forEach(this::add);
    depth--;
    line("}");
  }

  private void line(String text) {
    out.repeat("  ", depth).append(text).append('\n');
    budget.checkRoom(COPIES * out.length());
  }

  /** To the last line. */
  private void append(String text) {
    out.insert(out.length() - 1, text);
  }
}
