package io.pika.node.server.http;

import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands of one request. */
record Batch(Kind kind, List<Request> commands) {
  enum Kind {
    SINGLE, PIPELINE, TRANSACTION
  }

  /** One reply for each command if it is a list. Otherwise a single one, which may be the error of a whole transaction. */
  record Replies(List<byte[]> all, boolean isList) {
    static Replies of(byte[] reply) {
      return new Replies(List.of(reply), false);
    }

    long bytes() {
      long sum = 0;
      for (byte[] reply : all) {
        sum += reply.length;
      }
      return sum;
    }

    boolean isFailure() { return !isList && Resp.isError(all.getFirst()); }
  }

  /** The function says why a command must not be sent, or null if it may. Any thread. */
  EncodedBatch encode(Function<Request, @Nullable String> refusal) {
    List<byte @Nullable []> refusals = new ArrayList<>(commands.size());
    List<Request> sent = new ArrayList<>(commands.size());
    for (Request command : commands) {
      String why = refusal.apply(command);
      refusals.add(why == null ? null : Resp.error(why));
      if (why == null) {
        sent.add(command);
      }
    }
    if (kind == Kind.TRANSACTION) {
      sent.add(Request.of("EXEC"));
    }
    return new EncodedBatch(kind, refusals, RespClient.encode(sent), sent.size());
  }
}
