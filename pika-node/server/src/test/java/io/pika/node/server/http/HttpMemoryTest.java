package io.pika.node.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpMemoryTest {
  private static final int VALUE_BYTES = 10_000;
  private static final long LIMIT_BYTES = 172L * VALUE_BYTES;
  private static final int COMMANDS = 30;
  private static final byte[] REPLY = ("$" + VALUE_BYTES + "\r\n" + "v".repeat(VALUE_BYTES) + "\r\n")
      .getBytes(StandardCharsets.US_ASCII);

  private final TenantMemory memory = new TenantMemory(LIMIT_BYTES);
  private final List<Integer> answered = new ArrayList<>();

  @Test
  void largePipelinesOfEightTenantsDoNotWaitForEachOther() {
    List<Pipeline> pipelines = new ArrayList<>();
    for (int tenant = 0; tenant < 8; tenant++) {
      pipelines.add(new Pipeline(tenant));
    }

    for (int round = 0; round < 8 * COMMANDS; round++) {
      pipelines.forEach(Pipeline::receiveIfReserved);
    }

    assertThat(answered).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void onlyALargeResponseReservesAhead() {
    Pipeline pipeline = new Pipeline(0);

    pipeline.receiveIfReserved();
    assertThat(HttpMemory.reservationFor(pipeline.client, LIMIT_BYTES)).isEqualTo(3L * REPLY.length);

    pipeline.receiveIfReserved();
    assertThat(HttpMemory.reservationFor(pipeline.client, LIMIT_BYTES))
        .isEqualTo(3L * COMMANDS * REPLY.length);
  }

  private final class Pipeline {
    final RespClient client;
    final Charge charge;

    Pipeline(int tenant) {
      EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
      client = new RespClient(channel.pipeline().firstContext(), _ -> {});
      charge = memory.open(tenant, Holder.NOT_EVICTABLE);
      client.call(Unpooled.EMPTY_BUFFER, COMMANDS, _ -> {
        answered.add(tenant);
        charge.close();
      });
    }

    void receiveIfReserved() {
      if (charge.tryReserve(HttpMemory.reservationFor(client, LIMIT_BYTES), () -> {})) {
        client.received(Unpooled.wrappedBuffer(REPLY));
      }
    }
  }
}
