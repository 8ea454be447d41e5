package io.pika.node.search.query;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.Retrieval.Column;
import io.pika.node.search.query.Retrieval.Detail;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** FT.SEARCH. */
public record DocumentSearch(Retrieval retrieval, int offset) implements ParsedSearch {
  private static final int DEFAULT_LIMIT = 10;

  /** Reads what follows the index's name. */
  public static DocumentSearch parse(Args args, Schema schema) {
    String text = args.takeText();
    QueryOptions options = new QueryOptions(schema);
    Set<Detail> details = EnumSet.noneOf(Detail.class);
    Highlighting highlighting = new Highlighting();
    List<Column> columns = null;
    Set<Bytes> keys = null;
    String sortBy = "";
    Values.Direction direction = Values.Direction.ASC;
    boolean hasContent = true;
    int offset = 0;
    int limit = DEFAULT_LIMIT;
    while (args.hasNext()) {
      String option = args.takeUpper();
      switch (option) {
        case "NOCONTENT" -> hasContent = false;
        case "WITHSCORES" -> details.add(Detail.SCORES);
        case "WITHSORTKEYS" -> details.add(Detail.SORT_KEYS);
        case "RETURN" -> columns = Column.takeAll(Syntax.counted(args), name -> name);
        case "INKEYS" -> keys = new HashSet<>(Syntax.rest(Syntax.counted(args)));
        case "HIGHLIGHT" -> highlighting.takeTags(args, schema);
        case "SUMMARIZE" -> highlighting.takeSummary(args, schema);
        case "SORTBY" -> {
          sortBy = Retrieval.withoutAt(args.takeText());
          direction = Values.Direction.take(args);
        }
        case "LIMIT" -> {
          offset = ParsedSearch.takeCount(args);
          limit = ParsedSearch.takeCount(args);
        }
        default -> options.take(option, args);
      }
    }
    Query query = QueryParser.parse(text, options);
    if (!sortBy.isEmpty() && schema.field(sortBy) == null && !query.yields(sortBy)) {
      throw Retrieval.unknownProperty(sortBy);
    }
    if (!hasContent) {
      columns = List.of();
    } else if (columns == null) {
      details.add(Detail.WHOLE_DOCUMENT);
      columns = sortBy.isEmpty() ? List.of() : List.of(new Column(sortBy, sortBy));
    }
    return new DocumentSearch(
        new Retrieval(query, options, keys, sortBy, direction, offset + limit, columns, details,
            highlighting),
        offset);
  }

  @Override
  public Reply reply(long total, List<Hit> hits, SearchBudget budget) {
    List<List<Reply>> results = hits.stream().limit(retrieval.count()).skip(offset).map(this::result)
        .toList();
    List<Reply> flat = new ArrayList<>(List.of(Reply.of(total)));
    for (List<Reply> result : results) {
      for (int value = 1; value < result.size(); value += 2) {
        flat.add(result.get(value));
      }
    }
    return new Reply.ByProtocol(Reply.array(flat), ParsedSearch.asMap(total, results));
  }

  private List<Reply> result(Hit hit) {
    List<Reply> parts = new ArrayList<>(List.of(Reply.simple("id"), Values.reply(hit.key())));
    if (retrieval.details().contains(Detail.SCORES)) {
      Collections.addAll(parts, Reply.simple("score"), Reply.doubleNumber(hit.score()));
    }
    if (retrieval.details().contains(Detail.SORT_KEYS)) {
      Collections.addAll(parts, Reply.simple("sortkey"), switch (hit.sortValue()) {
        case null -> Reply.NIL;
        case Double number -> Reply.bulk("#" + ReplyEncoder.formatDouble(number));
        case Object text -> Reply.bulk("$" + Values.bytes(text).utf8());
      });
    }
    if (retrieval.hasContent()) {
      Collections.addAll(parts, Reply.simple("extra_attributes"), Reply.map(hit.fields().entrySet().stream()
          .flatMap(field -> Stream.of(field.getKey(), field.getValue())).map(Values::reply).toList()));
    }
    return parts;
  }
}
