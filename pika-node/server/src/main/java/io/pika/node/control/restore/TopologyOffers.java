package io.pika.node.control.restore;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.rpc.TopologyOffer;
import io.pika.core.rpc.TopologyOfferReply;
import io.pika.core.rpc.TopologyUpdate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives this node's topology to a restore of the manager's metadata. Thread-safe; one offer runs at a time. */
public final class TopologyOffers {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyOffers.class);
  private static final long DEADLINE_SECONDS = 60;

  private final Supplier<TopologyOffer> header;
  private final Supplier<List<TopologyUpdate>> snapshot;
  private final AtomicBoolean running = new AtomicBoolean();

  public TopologyOffers(Supplier<TopologyOffer> header, Supplier<List<TopologyUpdate>> snapshot) {
    this.header = header;
    this.snapshot = snapshot;
  }

  /** Does not block. The restore asks again at the next heartbeat, so a failed offer needs no retry. */
  public void start(Channel restore) {
    if (header.get().getSeen().getVersion() > 0 && running.compareAndSet(false, true)) {
      Thread.ofVirtual().name("topology-offer").start(() -> offer(restore));
    }
  }

  private void offer(Channel restore) {
    BlockingClientCall<TopologyOffer, TopologyOfferReply> call = NodeDirectoryGrpc.newBlockingV2Stub(restore)
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).offerTopology();
    try {
      call.write(header.get());
      TopologyOfferReply reply = call.read();
      if (reply != null && reply.getWanted()) {
        for (TopologyUpdate chunk : snapshot.get()) {
          call.write(TopologyOffer.newBuilder().setChunk(chunk).build());
        }
      }
      call.halfClose();
      call.read();
    } catch (StatusException | IllegalStateException e) {
      LOG.debug("cannot offer the topology", e);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      call.cancel("the offer is over", null);
      running.set(false);
    }
  }
}
