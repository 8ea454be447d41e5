package io.pika.node.command.generic;

import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.generic.KeySize;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.SubCommand;

/** MEMORY USAGE: the estimated size of a key as stored, before compression. */
public final class MemoryCommands {
  private static final Reply HELP = Reply.array(
      Reply.simple("MEMORY <subcommand> [<arg> ...]. Subcommands are:"),
      Reply.simple("USAGE <key> [SAMPLES <count>]"),
      Reply.simple("    Estimate the stored bytes of <key> and its value."));

  private MemoryCommands() {}

  public static void bind(HandlerRegistry handlers) {
    handlers.on(SubCommand.MEMORY_USAGE, MemoryCommands::usage);
    handlers.on(SubCommand.MEMORY_HELP, (_, _) -> HELP);
  }

  /** The sample size is fixed, because a collection may be far larger than memory. */
  private static Reply usage(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    while (args.hasNext()) {
      if (!args.takeIf("SAMPLES") || !args.hasNext() || args.takeLong() < 0) {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    Entry entry = keys.find(key);
    return entry == null ? Reply.NIL : Reply.of(KeySize.bytes(keys, key, entry));
  }
}
