package io.pika.node.search.command;

import io.pika.core.bytes.Bytes;
import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.model.FeatureLevel;
import io.pika.node.search.aggregate.AggregateResult;
import io.pika.node.search.aggregate.Aggregation;
import io.pika.node.search.aggregate.HybridSearch;
import io.pika.node.search.index.IndexState;
import io.pika.node.search.leader.SearchStep;
import io.pika.node.search.query.DocumentSearch;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.ParsedSearch;
import io.pika.node.search.query.QueryOptions;
import io.pika.node.search.query.QueryOutline;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.query.VectorQuery;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyAccess;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Runs the FT commands of clients. Blocks; thread-safe. */
public final class SearchCommands {
  private static final int MAX_REQUEST_BYTES = 1 << 20;
  /** The leaders' encoded results, and the hits that are read from them. */
  private static final int HIT_COPIES = 2;
  /** Clients compare these two with Redis's texts, which have no error code. */
  private static final String UNKNOWN_INDEX = "Unknown index name";
  private static final String INDEX_EXISTS = "Index already exists";

  private final InstantSource clock;
  private final Catalogs catalogs;
  private final Cursors cursors;
  private final IntSupplier featureLevel;

  /**
   * The circumstances of one command.
   *
   * @param permits whether the user has an access to all keys with a prefix
   * @param rowsRead is told of the index rows that the leaders have read
   * @param holds is told how many bytes the merge of their results needs
   * @param charges opens a charge to the user's tenant, for memory that outlasts the command
   */
  public record Caller(TableLeaders leaders, BiPredicate<Bytes, KeyAccess> permits, LongConsumer rowsRead,
      LongConsumer holds, Function<Holder, Charge> charges) {
    private Schema checked(Schema schema, KeyAccess access) {
      if (!schema.prefixes().stream().allMatch(prefix -> permits.test(prefix, access))) {
        throw new RefusalException("NOPERM this user has no permissions to access all keys of the index");
      }
      return schema;
    }

    /** For the steps whose results start with the number of rows read. */
    private List<RowReader> ask(Request step) {
      List<RowReader> results = leaders.ask(step);
      results.forEach(in -> rowsRead.accept(in.number()));
      return results;
    }

    private SearchBudget budget(QueryOptions options) {
      return options.newBudget(bytes -> holds.accept(HIT_COPIES * bytes));
    }

    /** The index that a query names first. */
    private Catalog.Index queried(Catalog catalog, Request request) {
      String name = new Args(request, 1).takeText();
      return index(catalog, name, "ERR " + name + ": no such index");
    }

    private Cursors.Owner owner(Catalog.Index index) {
      return new Cursors.Owner(leaders.table(), index.id());
    }

    private Catalog.Index index(Catalog catalog, String name, String ifAbsent) {
      Catalog.Index index = catalog.find(name).orElseThrow(() -> new RefusalException(ifAbsent));
      checked(index.schema(), KeyAccess.RO_ACCESS);
      return index;
    }
  }

  public SearchCommands(InstantSource clock, PeerTimer timer, RandomGenerator random,
      IntSupplier featureLevel) {
    this.clock = clock;
    this.catalogs = new Catalogs(clock, random);
    this.cursors = new Cursors(timer, random);
    this.featureLevel = featureLevel;
  }

  public Reply run(Request request, Caller caller) {
    Syntax.checkLimit(request.rawLength(), MAX_REQUEST_BYTES, "bytes in a search command");
    return switch (request.command()) {
      case FT_SEARCH, FT_AGGREGATE ->
        catalogs.read(caller.leaders, catalog -> search(catalog, request, caller));
      case FT_HYBRID -> catalogs.read(caller.leaders, catalog -> hybrid(catalog, request, caller));
      case FT_PROFILE -> profile(new Args(request, 1), caller);
      case FT_EXPLAIN -> Reply.bulk(explain(request, caller));
      case FT_EXPLAINCLI ->
        Reply.array(Stream.of(explain(request, caller).split("\n", -1)).map(Reply::bulk).toList());
      case FT_INFO -> catalogs.read(caller.leaders, catalog -> describe(catalog, request, caller));
      case FT_TAGVALS -> catalogs.read(caller.leaders, catalog -> tags(catalog, request, caller));
      case FT_CURSOR -> cursor(new Args(request, 1), caller);
      case FT__LIST -> Reply.set(
          catalogs.fetch(caller.leaders).indexes().stream().map(index -> Reply.bulk(index.name())).toList());
      case FT_DROPINDEX -> drop(new Args(request, 1), caller);
      case null, default -> {
        catalogs.change(caller.leaders, catalog -> changed(catalog, request, caller));
        yield Reply.OK;
      }
    };
  }

  private static RowWriter naming(Catalog catalog, Catalog.Index index) {
    return new RowWriter().number(catalog.version()).number(index.id());
  }

  private Reply search(Catalog catalog, Request request, Caller caller) {
    Catalog.Index index = caller.queried(catalog, request);
    ParsedSearch search = SearchStep.parse(request, index.schema());
    SearchBudget budget = caller.budget(search.retrieval().options());
    Function<SearchStep, List<RowReader>> leaders = prepared(catalog, request, search.retrieval(), caller);
    Supplier<Matches> matches = () -> merge(leaders.apply(SearchStep.RETRIEVE), search.retrieval(), budget);
    if (!(search instanceof Aggregation aggregation)) {
      Matches found = matches.get();
      return search.reply(found.total, found.hits, budget);
    }
    AggregateResult result = aggregation.partial(budget).filter(_ -> leadersKnowAllSteps()).map(partial -> {
      leaders.apply(SearchStep.AGGREGATE).forEach(partial::merge);
      return partial.finish();
    }).orElseGet(() -> aggregation.run(matches.get().hits, budget));
    return aggregation.cursor().map(options -> {
      cursors.dropOrphans(caller.leaders.table(), () -> catalogs.fetch(caller.leaders));
      return cursors.open(caller.owner(index), result, options, caller.charges);
    }).orElseGet(result::reply);
  }

  /** Collects the statistics that scores need. The result runs a step of the query with them. */
  private static Function<SearchStep, List<RowReader>> prepared(Catalog catalog, Request request,
      Retrieval retrieval, Caller caller) {
    Catalog.Index index = caller.queried(catalog, request);
    List<byte[]> command = List.of(request.args());
    Scoring scoring = Scoring.NONE;
    if (retrieval.needsScoring()) {
      for (RowReader in : caller.ask(SearchStep.STATISTICS.request(naming(catalog, index), command))) {
        scoring = scoring.plus(Scoring.read(in));
      }
    }
    RowWriter payload = scoring.write(naming(catalog, index));
    return step -> caller.ask(step.request(payload, command));
  }

  private static Request request(Command command, byte[] index, List<Bytes> arguments) {
    return Request.of(Stream.concat(Stream.of(Bytes.of(command.redisName()).array(), index),
        arguments.stream().map(Bytes::array)).toArray(byte[][]::new));
  }

  private Reply hybrid(Catalog catalog, Request request, Caller caller) {
    long startMs = clock.millis();
    Schema schema = caller.queried(catalog, request).schema();
    HybridSearch hybrid = new HybridSearch(new Args(request, 2), schema);
    SearchBudget budget = caller.budget(hybrid.options());
    return hybrid.run(arguments -> {
      Request search = request(Command.FT_SEARCH, request.arg(1), arguments);
      Retrieval retrieval = SearchStep.parse(search, schema).retrieval();
      return merge(prepared(catalog, search, retrieval, caller).apply(SearchStep.RETRIEVE), retrieval,
          budget).hits;
    }, budget).hybridReply(clock.millis() - startMs);
  }

  private String explain(Request request, Caller caller) {
    Schema schema = caller.queried(catalogs.fetch(caller.leaders), request).schema();
    Retrieval retrieval = DocumentSearch.parse(new Args(request, 2), schema).retrieval();
    return QueryOutline.of(retrieval, caller.budget(retrieval.options()));
  }

  private Reply profile(Args args, Caller caller) {
    byte[] index = args.takeBytes();
    Command command = switch (args.takeUpper()) {
      case "SEARCH" -> Command.FT_SEARCH;
      case "AGGREGATE" -> Command.FT_AGGREGATE;
      default -> throw Syntax.unsupported("kind of query", args.request().text(2));
    };
    args.takeIf("LIMITED");
    if (!args.takeIf("QUERY")) {
      throw new RefusalException("ERR The QUERY keyword is expected");
    }
    long startMs = clock.millis();
    LongAdder rows = new LongAdder();
    Reply results = run(request(command, index, Syntax.rest(args)), new Caller(caller.leaders, caller.permits,
        caller.rowsRead.andThen(rows::add), caller.holds, caller.charges));
    Reply totals = Reply.map(Reply.simple("Total profile time"),
        Reply.doubleNumber((double) (clock.millis() - startMs)), Reply.simple("Index rows read"),
        Reply.of(rows.sum()));
    Reply profile = Reply.map(Reply.simple("Shards"), Reply.array(totals), Reply.simple("Coordinator"),
        Reply.map());
    return new Reply.ByProtocol(Reply.array(results, profile),
        Reply.map(Reply.simple("Results"), results, Reply.simple("Profile"), profile));
  }

  private boolean leadersKnowAllSteps() {
    return featureLevel.getAsInt() >= FeatureLevel.LARGE_TABLES;
  }

  private record Matches(long total, List<Hit> hits) {}

  private static Matches merge(List<RowReader> results, Retrieval retrieval, SearchBudget budget) {
    long total = 0;
    List<Hit> hits = new ArrayList<>();
    for (RowReader in : results) {
      total += in.number();
      for (Hit hit : in.list(Hit::read)) {
        budget.hold(hit.bytes() + hit.fieldBytes());
        hits.add(hit);
      }
    }
    VectorQuery knn = retrieval.query().knn();
    if (knn != null) {
      hits = hits.stream().sorted(Hit.NEAREST_FIRST).limit((long) knn.bound()).toList();
      total = hits.size();
    }
    return new Matches(total, hits.stream().sorted(retrieval.order()).toList());
  }

  private Reply cursor(Args args, Caller caller) {
    String action = args.takeUpper();
    if (!action.equals("READ") && !action.equals("DEL")) {
      throw Syntax.unsupported("subcommand", args.request().text(1));
    }
    Cursors.Owner owner = caller
        .owner(caller.index(catalogs.fetch(caller.leaders), args.takeText(), UNKNOWN_INDEX));
    long id = args.takeLong(Reply.error("ERR Bad cursor ID"));
    int count = action.equals("READ") && args.takeIf("COUNT") ? ParsedSearch.takeCount(args) : 0;
    args.expectEnd();
    if (action.equals("READ")) {
      return cursors.read(owner, id, count);
    }
    cursors.delete(owner, id);
    return Reply.OK;
  }

  private Reply tags(Catalog catalog, Request request, Caller caller) {
    if (!leadersKnowAllSteps()) {
      throw new RefusalException("ERR 'ft.tagvals' needs feature level " + FeatureLevel.LARGE_TABLES
          + "; upgrade all nodes and run 'pika upgrade finalize'");
    }
    Args args = new Args(request, 1);
    Catalog.Index index = caller.index(catalog, args.takeText(), UNKNOWN_INDEX);
    Field field = index.schema().field(args.takeText());
    if (field == null || field.type() != Field.Type.TAG) {
      throw new RefusalException(field == null ? "ERR No such field" : "ERR Not a tag field");
    }
    SearchBudget budget = new SearchBudget(SearchBudget.MAX_MILLIS,
        bytes -> caller.holds.accept(HIT_COPIES * bytes));
    Set<Bytes> tags = new TreeSet<>();
    for (RowReader in : caller
        .ask(SearchStep.TAGS.request(naming(catalog, index).text(field.name()), List.of()))) {
      for (Bytes tag : in.list(_ -> Bytes.of(in.bytes()))) {
        budget.hold(tags.add(tag) ? (long) Hit.OVERHEAD_BYTES + tag.size() : 0);
      }
    }
    return Reply.set(tags.stream().map(Values::reply).toList());
  }

  private static Reply describe(Catalog catalog, Request request, Caller caller) {
    Catalog.Index index = caller.index(catalog, new Args(request, 1).takeText(), UNKNOWN_INDEX);
    IndexState state = IndexState.EMPTY;
    long pending = 0;
    for (RowReader in : caller.leaders.ask(SearchStep.DESCRIBE.request(naming(catalog, index), List.of()))) {
      state = state.plus(IndexState.read(in));
      pending += in.number();
    }
    return IndexReport.of(index, state, pending);
  }

  private Reply drop(Args args, Caller caller) {
    String name = args.takeText();
    boolean hasDocuments = args.takeIf("DD");
    // Older versions of redis-py send an empty argument.
    args.takeIf("");
    args.expectEnd();
    while (hasDocuments) {
      hasDocuments = catalogs.read(caller.leaders, catalog -> {
        Catalog.Index index = caller.index(catalog, name, UNKNOWN_INDEX);
        caller.checked(index.schema(), KeyAccess.RM_DELETE);
        return caller.leaders.ask(SearchStep.PURGE.request(naming(catalog, index), List.of())).stream()
            .anyMatch(in -> in.number() > 0);
      });
    }
    catalogs.change(caller.leaders, catalog -> catalog.without(caller.index(catalog, name, UNKNOWN_INDEX)));
    return Reply.OK;
  }

  private Catalog changed(Catalog catalog, Request request, Caller caller) {
    Args args = new Args(request, 1);
    String name = args.takeText();
    if (request.command() == Command.FT_CREATE) {
      if (catalog.find(name).isPresent()) {
        throw new RefusalException(INDEX_EXISTS);
      }
      return catalog.create(catalogs.newIndexId(), name,
          caller.checked(Schema.parse(Syntax.rest(args)), KeyAccess.RO_ACCESS));
    }
    if (request.command() != Command.FT_ALTER) {
      return withAlias(catalog, name, args, caller);
    }
    Catalog.Index index = caller.index(catalog, name, UNKNOWN_INDEX);
    if (!args.takeIf("SCHEMA") || !args.takeIf("ADD")) {
      throw Syntax.unsupported("argument", args.takeText());
    }
    return catalog.with(new Catalog.Index(index.number(), index.id(), index.name(),
        index.schema().withFields(Syntax.rest(args))));
  }

  private static Catalog withAlias(Catalog catalog, String alias, Args args, Caller caller) {
    Command command = args.request().command();
    if (command != Command.FT_ALIASADD && catalog.aliases().containsKey(alias)) {
      caller.index(catalog, alias, UNKNOWN_INDEX);
    } else if (command == Command.FT_ALIASDEL) {
      throw new RefusalException("ERR Alias does not exist");
    } else if (catalog.find(alias).isPresent()) {
      throw new RefusalException("ERR Alias already exists");
    }
    return catalog.withAliases(command == Command.FT_ALIASDEL
        ? all -> all.remove(alias)
        : all -> all.put(alias, caller.index(catalog, args.takeText(), UNKNOWN_INDEX).name()));
  }
}
