package io.pika.node.server.http;

import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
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

    boolean isFailure() { return !isList && Resp.isError(all.getFirst()); }
  }

  /** @param refusal why a command must not be sent; null if it may */
  void run(RespClient client, Function<Request, @Nullable String> refusal, Consumer<Replies> done) {
    List<byte @Nullable []> replies = new ArrayList<>(commands.size());
    List<Request> sent = new ArrayList<>(commands.size());
    for (Request command : commands) {
      String why = refusal.apply(command);
      if (why != null && kind != Kind.PIPELINE) {
        done.accept(Replies.of(Resp.error(why)));
        return;
      }
      replies.add(why == null ? null : Resp.error(why));
      if (why == null) {
        sent.add(command);
      }
    }
    if (kind == Kind.TRANSACTION) {
      runTransaction(client, done);
      return;
    }
    client.call(sent, received -> {
      Iterator<byte[]> next = received.iterator();
      List<byte[]> all = new ArrayList<>(replies.size());
      for (byte[] refused : replies) {
        all.add(refused == null ? next.next() : refused);
      }
      done.accept(new Replies(all, kind == Kind.PIPELINE));
    });
  }

  /** The same at a time of the past. Afterwards the connection may still be there. */
  void runAsOf(String time, RespClient client, Function<Request, @Nullable String> refusal,
      Consumer<Replies> done) {
    client.call(List.of(Request.of("PKASOF", time)), entered -> {
      if (Resp.isError(entered.getFirst())) {
        done.accept(Replies.of(entered.getFirst()));
      } else {
        run(client, refusal, done);
      }
    });
  }

  /** MULTI goes ahead alone: after its refusal, the commands would run one by one. */
  private void runTransaction(RespClient client, Consumer<Replies> done) {
    client.call(List.of(Request.of("MULTI")), begun -> {
      if (Resp.isError(begun.getFirst())) {
        done.accept(Replies.of(begun.getFirst()));
        return;
      }
      List<Request> rest = new ArrayList<>(commands);
      rest.add(Request.of("EXEC"));
      client.call(rest, replies -> done.accept(replies.stream().filter(Resp::isError).findFirst()
          .map(Replies::of).orElseGet(() -> new Replies(Resp.items(replies.getLast()), true))));
    });
  }
}
