package io.pika.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.store.Store;
import io.pika.node.store.StoreBench;
import io.pika.node.store.transfer.ReplicaApplier;
import io.pika.proxy.peer.PeerStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever compares does so one slot after the other: what is never settled holds up all others. */
class ComparisonTest {
  private static final Slot SLOT = new Slot(1, 0);

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private static final class Silent implements PeerStream {
    @Override
    public void send(ByteBuf message) {
      message.release();
    }

    @Override
    public void close() {}
  }

  private static Comparison comparison(Store store) {
    return new Comparison(SLOT, slot -> store.images().take(slot.table(), slot.slot()));
  }

  @Test
  void oneThatWasNeverAnsweredDoesNotBarTheNext() throws Exception {
    List<Message> said = new ArrayList<>();
    try (StoreBench bench = new StoreBench(directory);
        LeaderStream stream = new LeaderStream(bench.store().log(),
            Slots.of(new ReplicaApplier(bench.store())),
            (_, _) -> true, LeaderStream.Limits.DEFAULT, said::add)) {
      stream.receive(
          new Message.Subscribe(List.of(new Message.Wish(SLOT, 1, Position.NONE, 0, History.NONE))));
      stream.pump();
      Comparison first = comparison(bench.store());
      stream.compare(first);
      Comparison second = comparison(bench.store());
      stream.compare(second);
      assertThat(first.theirs()).isCompletedWithValue(null);
      assertThat(second.theirs()).isNotDone();
      assertThat(said).filteredOn(Message.Compare.class::isInstance).hasSize(2);
    }
  }

  @Test
  void oneThatAShipmentHasNotSeenEndsWithIt() throws Exception {
    try (StoreBench bench = new StoreBench(directory)) {
      CountDownLatch ended = new CountDownLatch(1);
      ReplicationSender shipment = new ReplicationSender(2, bench.store().log(),
          Slots.of(new ReplicaApplier(bench.store())),
          (_, _) -> true, new Silent(), () -> {}, _ -> ended.countDown());
      Comparison asked = comparison(bench.store());
      shipment.compare(asked);
      shipment.closed();
      shipment.start();
      assertThat(ended.await(20, TimeUnit.SECONDS)).isTrue();
      assertThat(asked.ours()).isCompletedWithValue(null);
    }
  }
}
