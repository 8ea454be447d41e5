package io.pika.node.command.stream;

import io.pika.node.command.args.RawArguments;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.stream.OpenGroup;
import io.pika.node.type.stream.OpenStream;
import io.pika.node.type.stream.StreamId;
import io.pika.node.type.stream.StreamReferences;
import io.pika.node.type.stream.StreamReferences.Policy;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** XDELEX and XACKDEL of Redis 8.2. */
public final class StreamDeleteCommands {
  private static final Reply NOT_FOUND = Reply.MINUS_ONE;
  private static final Reply DELETED = Reply.ONE;
  private static final Reply STILL_REFERENCED = Reply.of(2);
  private static final Reply.Err BAD_COUNT = Reply.error("ERR Number of IDs must be a positive integer");

  /** The ids stay text until the stream is known to exist, as in Redis. */
  private record Options(Policy policy, List<byte[]> words) {
    List<StreamId> ids() {
      return words.stream().map(StreamIds::exact).toList();
    }

    Reply noneFound() {
      return Reply.array(Collections.nCopies(words.size(), NOT_FOUND));
    }
  }

  private StreamDeleteCommands() {}

  public static void bind(HandlerRegistry handlers) {
    handlers.on(Command.XDELEX, StreamDeleteCommands::delete);
    handlers.on(Command.XACKDEL, StreamDeleteCommands::acknowledgeAndDelete);
  }

  private static Reply delete(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    OpenStream stream = OpenStream.find(keys, key);
    Options options = parse(args);
    if (stream == null) {
      return options.noneFound();
    }
    List<StreamId> ids = options.ids();
    StreamReferences references = new StreamReferences(stream, options.policy);
    references.release(ids);
    Set<StreamId> deletable = new HashSet<>();
    List<Reply> replies = new ArrayList<>();
    for (StreamId id : ids) {
      if (references.allowsDeleting(id)) {
        replies.add(stream.has(id) && deletable.add(id) ? DELETED : NOT_FOUND);
      } else {
        replies.add(STILL_REFERENCED);
      }
    }
    if (stream.delete(List.copyOf(deletable)) > 0) {
      keys.announce('t', "xdel", key);
    }
    return Reply.array(replies);
  }

  private static Reply acknowledgeAndDelete(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    OpenStream stream = OpenStream.find(keys, key);
    byte[] name = args.takeBytes();
    Options options = parse(args);
    OpenGroup group = stream == null ? null : OpenGroup.find(stream, name);
    if (stream == null || group == null) {
      return options.noneFound();
    }
    List<StreamId> ids = options.ids();
    Set<StreamId> pending = ids.stream().filter(group::isPending)
        .collect(Collectors.toCollection(HashSet::new));
    group.acknowledge(ids);
    StreamReferences references = new StreamReferences(stream, options.policy);
    List<StreamId> deletable = new ArrayList<>();
    List<Reply> replies = new ArrayList<>();
    for (StreamId id : ids) {
      if (!pending.remove(id)) {
        replies.add(NOT_FOUND);
      } else if (references.allowsDeleting(id)) {
        deletable.add(id);
        replies.add(DELETED);
      } else {
        replies.add(STILL_REFERENCED);
      }
    }
    references.release(deletable);
    if (stream.delete(deletable) > 0) {
      keys.announce('t', "xdel", key);
    }
    return Reply.array(replies);
  }

  private static Options parse(Args args) {
    Policy policy = null;
    List<byte[]> words = List.of();
    while (args.hasNext()) {
      if (args.remaining() > 1 && args.takeIf("IDS")) {
        long count = args.takeLong(1, Long.MAX_VALUE, BAD_COUNT);
        if (count > args.remaining()) {
          throw new RefusalException("ERR The `numids` parameter must match the number of arguments");
        }
        words = RawArguments.next(args, (int) count);
      } else if (policy != null || (policy = takePolicy(args)) == null) {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    return new Options(policy == null ? Policy.KEEPREF : policy, words);
  }

  /** Takes KEEPREF, DELREF or ACKED if one comes next. */
  static @Nullable Policy takePolicy(Args args) {
    for (Policy policy : Policy.values()) {
      if (args.takeIf(policy.name())) {
        return policy;
      }
    }
    return null;
  }
}
