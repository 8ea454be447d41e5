package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one request as RESP, which takes a fraction of the memory of their parsed form. It is run once.
 *
 * @param refusals for each command, its error if it is not sent
 * @param count of the requests, including the EXEC of a transaction
 */
record EncodedBatch(Batch.Kind kind, List<byte @Nullable []> refusals, ByteBuf requests, int count) {
  void run(RespClient client, Consumer<Batch.Replies> done) {
    for (int i = 0; kind != Batch.Kind.PIPELINE && i < refusals.size(); i++) {
      byte[] refused = refusals.get(i);
      if (refused != null) {
        done.accept(Batch.Replies.of(refused));
        return;
      }
    }
    if (kind == Batch.Kind.TRANSACTION) {
      runTransaction(client, done);
      return;
    }
    client.call(requests, count, received -> {
      Iterator<byte[]> next = received.iterator();
      List<byte[]> all = new ArrayList<>(refusals.size());
      for (byte[] refused : refusals) {
        all.add(refused == null ? next.next() : refused);
      }
      done.accept(new Batch.Replies(all, kind == Batch.Kind.PIPELINE));
    });
  }

  /** The same at a time of the past. Afterwards the connection may still be there. */
  void runAsOf(String time, RespClient client, Consumer<Batch.Replies> done) {
    client.call(List.of(Request.of("PKASOF", time)), entered -> {
      if (Resp.isError(entered.getFirst())) {
        done.accept(Batch.Replies.of(entered.getFirst()));
      } else {
        run(client, done);
      }
    });
  }

  /** MULTI goes ahead alone: after its refusal, the commands would run one by one. */
  private void runTransaction(RespClient client, Consumer<Batch.Replies> done) {
    client.call(List.of(Request.of("MULTI")), begun -> {
      if (Resp.isError(begun.getFirst())) {
        done.accept(Batch.Replies.of(begun.getFirst()));
        return;
      }
      client.call(requests, count, replies -> done.accept(replies.stream().filter(Resp::isError).findFirst()
          .map(Batch.Replies::of).orElseGet(() -> new Batch.Replies(Resp.items(replies.getLast()), true))));
    });
  }
}
