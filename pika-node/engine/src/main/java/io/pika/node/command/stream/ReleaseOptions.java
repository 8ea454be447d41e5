package io.pika.node.command.stream;

import io.pika.node.command.args.RawArguments;
import io.pika.node.type.stream.Release;
import io.pika.node.type.stream.StreamId;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.List;

/** What follows the group in XNACK: {@code SILENT | FAIL | FATAL}, then {@code IDS n id ... [RETRYCOUNT count] [FORCE]} in any order. */
record ReleaseOptions(List<StreamId> ids, Release release) {
  private static final Reply.Err BAD_ID_COUNT = Reply.error("ERR numids must be a positive integer");

  static ReleaseOptions parse(Args args) {
    Release.Mode mode = mode(args);
    List<byte[]> ids = List.of();
    Long retryCount = null;
    boolean force = false;
    while (args.hasNext()) {
      boolean hasValue = args.remaining() > 1;
      if (hasValue && args.takeIf("IDS")) {
        ids = takeIds(args);
      } else if (args.takeIf("FORCE")) {
        force = true;
      } else if (hasValue && args.takeIf("RETRYCOUNT")) {
        retryCount = args.takeLong();
        if (retryCount < 0) {
          throw new RefusalException("ERR Invalid RETRYCOUNT value, must be >= 0");
        }
      } else {
        throw StreamReplies.refusal("ERR Unrecognized XNACK option '", args.takeBytes(), "'");
      }
    }
    if (ids.isEmpty()) {
      throw new RefusalException("ERR syntax error, expected IDS keyword");
    }
    return new ReleaseOptions(ids.stream().map(StreamIds::exact).toList(),
        new Release(mode, retryCount, force));
  }

  private static Release.Mode mode(Args args) {
    for (Release.Mode mode : Release.Mode.values()) {
      if (args.takeIf(mode.name())) {
        return mode;
      }
    }
    throw new RefusalException("ERR mode must be SILENT, FAIL, or FATAL");
  }

  private static List<byte[]> takeIds(Args args) {
    long count = args.takeLong(1, Integer.MAX_VALUE, BAD_ID_COUNT);
    if (count > args.remaining()) {
      throw new RefusalException("ERR number of IDs doesn't match numids");
    }
    return RawArguments.next(args, (int) count);
  }
}
