package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Target;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Awaits each reply before it sends the next call. In a pipeline, a read behind a write would go to the writer. */
record StepwiseTarget(RespConnection client) implements Target {
  @Override
  public List<byte[]> run(int protocol, List<Call> calls) {
    try {
      client.call("HELLO", Integer.toString(protocol));
      assertThat(client.call("FLUSHDB")).isEqualTo(RespValue.OK);
      List<byte[]> replies = new ArrayList<>();
      for (Call call : calls) {
        client.send(call.array());
        client.flush();
        replies.add(client.readRaw());
      }
      return replies;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
