package io.pika.node.command.generic;

import io.pika.node.command.args.Limits;
import io.pika.node.command.args.ScanOptions;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.command.registry.TableSlots;
import io.pika.node.command.reply.ReplyItems;
import io.pika.node.engine.scan.LockedScan;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** Commands over a whole table inside a script or transaction. The table must have one slot, or be in mode atomic. */
public final class OneSlotTableCommands {
  public static final Set<Command> SERVED = Set.of(Command.DBSIZE, Command.KEYS, Command.SCAN,
      Command.RANDOMKEY, Command.FLUSHDB, Command.FLUSHALL);
  private static final int PAGE_KEYS = 1000;

  private final Limits limits;
  private final RandomGenerator random;
  private final IntFunction<TableSlots> tables;
  private final LockedScan scan = new LockedScan();

  /** @param tables by table id */
  public OneSlotTableCommands(Limits limits, RandomGenerator random, IntFunction<TableSlots> tables) {
    this.limits = limits;
    this.random = random;
    this.tables = tables;
  }

  public void bind(HandlerRegistry handlers) {
    SERVED.forEach(command -> handlers.onNested(command, (args, keys) -> run(command, args, keys)));
  }

  private Reply run(Command command, Args args, KeySpace keys) {
    TableSlots table = tables.apply(keys.table());
    // The table may have been doubled since the command was queued.
    if (!table.reachAll(keys)) {
      throw new RefusalException(
          "ERR '" + command.redisName() + "' cannot run in a transaction: the table has more than one slot");
    }
    return switch (command) {
      case DBSIZE -> Reply.of(keys.keys());
      case KEYS -> matching(keys, ScanOptions.ofKeys(args));
      case SCAN -> scan.run(keys, ScanOptions.query(args), table.cursors().apply(keys.featureLevel()));
      case RANDOMKEY -> Reply.bulkOrNil(keys.randomKey(keys.random(random)));
      case FLUSHDB, FLUSHALL -> {
        takeFlushMode(args);
        keys.clear();
        yield Reply.OK;
      }
      default -> throw new IllegalStateException(command + " is not bound here");
    };
  }

  /** Checks {@code [ASYNC | SYNC]}, which makes no difference. */
  public static void takeFlushMode(Args args) {
    if (!args.takeIf("ASYNC")) {
      args.takeIf("SYNC");
    }
    args.expectEnd();
  }

  private Reply matching(KeySpace keys, KeyFilter filter) {
    ReplyItems found = new ReplyItems(limits.replyBytes());
    byte[] after = null;
    do {
      ScanPage page = keys.scan(after, filter, PAGE_KEYS);
      page.keys().forEach(found::add);
      after = page.last();
    } while (after != null);
    return found.array();
  }
}
