package io.pika.node.server.local;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.Partitioner;
import io.pika.node.command.args.KeyRangeOptions;
import io.pika.node.command.args.PatternDeleteOptions;
import io.pika.node.command.args.ScanOptions;
import io.pika.node.command.generic.OneSlotTableCommands;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.scan.ScanQuery;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.gateway.KeyCountProbe;
import io.pika.node.search.leader.SearchLeader;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyRange.Order;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.CommandSpans;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commands over a whole table (DBSIZE, FLUSHDB, KEYS, RANDOMKEY, SCAN, PKSCANRANGE, ...) for a part of its slots: reads
 * their arguments and runs them on a bounded pool.
 */
public final class RangeCommands implements RangeRunner {
  private static final Logger LOG = LoggerFactory.getLogger(RangeCommands.class);
  private static final Reply.Err OVERLOADED = Reply
      .error("TRYAGAIN too many table-wide commands are running on this node");
  private static final Reply.Err FAILED = Reply.error("ERR internal error");

  private final RangeExecutor executor;
  private final SearchLeader search;
  private final Workers pool;
  private final Workers longPool;
  private final RandomGenerator random;
  private final IntFunction<Partitioner> partitioners;

  /**
   * @param pool refuses work when it is full, or the table's share of it
   * @param longPool the same, for what takes long and nobody waits for
   * @param random called from several threads
   */
  public RangeCommands(RangeExecutor executor, Workers pool, Workers longPool, RandomGenerator random,
      IntFunction<Partitioner> partitioners, SearchLeader search) {
    this.search = search;
    this.partitioners = partitioners;
    this.executor = executor;
    this.pool = pool;
    this.longPool = longPool;
    this.random = random;
  }

  @Override
  public void run(RangeTask task, Request request) {
    if (request.command() == Command.SCAN && scanNow(task, request)) {
      return;
    }
    boolean isLong = request.command() == Command.DBSIZE && request.size() > 1
        && (!KeyCountProbe.is(request) || KeyCountProbe.of(request) == KeyCountProbe.EXPIRING);
    if (!(isLong ? longPool : pool).offer(task.table(), () -> runNow(task, request))) {
      task.reply().done(OVERLOADED);
    }
  }

  /** A client's own, and not what nodes ask of each other in its name. */
  public static boolean isWait(Request request) {
    return request.command() == Command.WAIT && request.size() == 3;
  }

  private void runNow(RangeTask task, Request request) {
    try {
      Command command = request.command();
      Args args = new Args(request, 1);
      switch (command) {
        case COMPACT, COMPACTRANGE -> compact(task, command, args);
        case DBSIZE -> count(task, args);
        case FLUSHDB, FLUSHALL -> flush(task, args);
        case KEYS -> executor.keys(task, narrowed(task, request, ScanOptions.ofKeys(args)),
            retries(task));
        case RANDOMKEY -> executor.randomKey(task, random);
        case SCAN -> executor.scan(task, () -> scanQuery(task, request), retries(task));
        case SCANX -> executor.ordered(task, KeyRangeOptions.parseFrom(args));
        case PKSCANRANGE -> executor.ordered(task, KeyRangeOptions.parse(args, Order.UP));
        case PKRSCANRANGE -> executor.ordered(task, KeyRangeOptions.parse(args, Order.DOWN));
        case PKPATTERNMATCHDEL -> {
          PatternDeleteOptions options = PatternDeleteOptions.parse(request);
          executor.delete(task, narrowed(task, request, options.filter()), options.limit());
        }
        case WAIT -> executor.whenFollowed(task, (int) args.takeLong(), args.takeLong());
        case PKSEARCH -> search.run(task, request, retries(task));
        case WAITAOF -> executor.syncLog(task);
        case SLOTSINFO -> executor.countBySlot(task, (int) args.takeLong(), (int) args.takeLong());
        case null, default -> throw new IllegalStateException(request + " does not run over a table");
      }
    } catch (RefusalException refused) {
      task.reply().done(refused.reply());
    } catch (RuntimeException bug) {
      LOG.error("{} failed", request, bug);
      task.reply().done(FAILED);
    }
  }

  private Executor retries(RangeTask task) {
    return retry -> pool.again(task.table(), retry);
  }

  /** Keys of all types, and all their elements, lie together by slot: what is named less is only checked. */
  private void compact(RangeTask task, Command command, Args args) {
    if (args.hasNext() && !args.takeIf("ALL")) {
      KeyRangeOptions.checkType(args.takeText());
    }
    if (command == Command.COMPACTRANGE) {
      args.takeBytes();
      args.takeBytes();
    }
    args.expectEnd();
    executor.compact(task);
  }

  /** Behind DBSIZE is a word only in what nodes ask of each other. */
  private void count(RangeTask task, Args args) {
    if (!args.hasNext()) {
      executor.count(task);
      return;
    }
    switch (KeyCountProbe.of(args.request())) {
      case COUNTERS -> executor.statistics(task);
      case EXPIRING -> executor.countExpiring(task);
      case RESET -> executor.resetStatistics(task);
      case null -> executor.countByType(task);
    }
  }

  private void flush(RangeTask task, Args args) {
    OneSlotTableCommands.takeFlushMode(args);
    executor.flush(task);
  }

  /** Where the keys are at hand, a SCAN takes less than going to another thread. False: it is for one. */
  private boolean scanNow(RangeTask task, Request request) {
    try {
      return executor.scanNow(task, scanQuery(task, request));
    } catch (RefusalException unsound) {
      return false;
    }
  }

  private ScanQuery scanQuery(RangeTask task, Request request) {
    ScanQuery query = ScanOptions.query(new Args(request, 1));
    return new ScanQuery(query.cursor(), query.count(), narrowed(task, request, query.filter()),
        query.types());
  }

  /** Not in a hash table, where COUNT would no longer bound the number of slots that one SCAN seeks in. */
  private KeyFilter narrowed(RangeTask task, Request request, KeyFilter filter) {
    return partitioners.apply(task.table()) instanceof KeyRanges
        ? new KeyFilter.Within(CommandSpans.of(request.args()), filter)
        : filter;
  }
}
