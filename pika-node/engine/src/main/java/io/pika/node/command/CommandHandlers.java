package io.pika.node.command;

import io.pika.node.bloom.BloomHandlers;
import io.pika.node.command.args.Limits;
import io.pika.node.command.generic.BlockingCommands;
import io.pika.node.command.generic.KeyCommands;
import io.pika.node.command.generic.MemoryCommands;
import io.pika.node.command.generic.ObjectCommands;
import io.pika.node.command.generic.OneSlotTableCommands;
import io.pika.node.command.generic.PartCommands;
import io.pika.node.command.generic.SortCommands;
import io.pika.node.command.hash.HashCommands;
import io.pika.node.command.hash.HashExpiryCommands;
import io.pika.node.command.list.ListCommands;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.command.reply.ElementReplies;
import io.pika.node.command.reply.LongReplies;
import io.pika.node.command.script.ScriptCommands;
import io.pika.node.command.script.Scripts;
import io.pika.node.command.set.SetCommands;
import io.pika.node.command.stream.GroupCommands;
import io.pika.node.command.stream.StreamCommands;
import io.pika.node.command.stream.StreamDeleteCommands;
import io.pika.node.command.stream.StreamGroupCommands;
import io.pika.node.command.stream.StreamInfoCommands;
import io.pika.node.command.stream.StreamReadCommands;
import io.pika.node.command.string.BitmapCommands;
import io.pika.node.command.string.HyperLogLogCommands;
import io.pika.node.command.string.StringCommands;
import io.pika.node.command.zset.GeoCommands;
import io.pika.node.command.zset.SortedSetAlgebraCommands;
import io.pika.node.command.zset.SortedSetCommands;
import io.pika.node.command.zset.SortedSetRangeCommands;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.json.JsonHandlers;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.generic.Dumps;
import io.pika.node.type.list.Lists;
import io.pika.node.type.string.Strings;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/** Binds the commands of every data type into one registry. */
public final class CommandHandlers {
  private CommandHandlers() {}

  /**
   * Binds the handlers of all data commands.
   *
   * @param random draws for commands such as SPOP; called from any thread
   */
  public static HandlerRegistry create(Limits limits, RandomGenerator random) {
    return create(limits, random, Scripts.ofDefaults());
  }

  /** The same, with what scripts need. */
  public static HandlerRegistry create(Limits limits, RandomGenerator random, Scripts scripts) {
    return create(limits, random, scripts, LongReplies.none());
  }

  /** The same, with what long replies need. */
  public static HandlerRegistry create(Limits limits, RandomGenerator random, Scripts scripts,
      LongReplies longReplies) {
    ElementReplies elements = new ElementReplies(limits, longReplies);
    HandlerRegistry handlers = new HandlerRegistry();
    new ScriptCommands(scripts, handlers).bind();
    Strings strings = new Strings(limits.valueBytes());
    new StringCommands(strings).bind(handlers);
    new KeyCommands(new Dumps(limits.valueBytes())).bind(handlers);
    ObjectCommands.bind(handlers);
    MemoryCommands.bind(handlers);
    new BitmapCommands(strings).bind(handlers);
    HyperLogLogCommands.bind(handlers);
    new SortedSetCommands(limits, random).bind(handlers);
    new SortedSetRangeCommands(elements).bind(handlers);
    new SortedSetAlgebraCommands(limits).bind(handlers);
    new GeoCommands(limits).bind(handlers);
    new HashCommands(limits, elements, random).bind(handlers);
    new HashExpiryCommands(limits).bind(handlers);
    new SetCommands(limits, elements, random).bind(handlers);
    new ListCommands(new Lists(), limits, elements).bind(handlers);
    new SortCommands(new Lists(), limits, scripts.tables()).bind(handlers);
    bindStreams(handlers, limits, elements);
    new OneSlotTableCommands(limits, random, scripts.tables()).bind(handlers);
    bindModules(handlers);
    new PartCommands(handlers, limits).bind();
    new BlockingCommands(new Lists(), limits).bind(handlers);
    return handlers;
  }

  private static void bindModules(HandlerRegistry handlers) {
    JsonHandlers.forEachCommand((row, handler) -> handlers.on(row, fromItsLevel(row.spec(), handler)));
    JsonHandlers.forEachSubCommand((row, handler) -> handlers.on(row, fromItsLevel(row.spec(), handler)));
    BloomHandlers.forEachCommand((row, handler) -> handlers.on(row, fromItsLevel(row.spec(), handler)));
  }

  /** The calls of a script have not passed the session's check of the feature level. */
  private static KeyHandler fromItsLevel(CommandSpec row, BiFunction<Args, KeySpace, Reply> handler) {
    return (args, keys) -> {
      Reply.Err tooEarly = row.refusalAt(keys.featureLevel());
      if (tooEarly != null) {
        throw new RefusalException(tooEarly);
      }
      return handler.apply(args, keys);
    };
  }

  private static void bindStreams(HandlerRegistry handlers, Limits limits, ElementReplies elements) {
    new StreamCommands(elements).bind(handlers);
    new StreamReadCommands(limits.replyBytes()).bind(handlers);
    new StreamGroupCommands(limits.replyBytes()).bind(handlers);
    GroupCommands.bind(handlers);
    StreamDeleteCommands.bind(handlers);
    new StreamInfoCommands(limits.replyBytes()).bind(handlers);
  }
}
