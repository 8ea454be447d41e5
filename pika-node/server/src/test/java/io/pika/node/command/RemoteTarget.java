package io.pika.node.command;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Runs a program on a {@link RemoteSlot}, in short pipelines with flushes in between. The program decides all random choices. */
record RemoteTarget(RemoteSlot slot) implements Target {
  @Override
  public List<byte[]> run(int protocol, List<Call> calls) {
    Random random = new Random(calls.getFirst().toString().hashCode());
    slot.bench.bench.nowMs = System.currentTimeMillis();
    slot.engine.missPercent = List.of(5, 30, 100, 100).get(random.nextInt(4));
    slot.longReplyBytes = random.nextBoolean() ? Long.MAX_VALUE : 1 + random.nextInt(300);
    slot.call("FLUSHDB");
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < calls.size()) {
      slot.store.flush();
      slot.send(calls.stream().skip(replies.size()).limit(1L + random.nextInt(4))
          .map(call -> Request.of(call.array())).toList()).forEach(reply -> replies.add(reply.join()));
    }
    return replies.stream().map(reply -> HandlersTarget.encoded(reply, protocol)).toList();
  }

  @Override
  public void close() {
    slot.close();
  }
}
