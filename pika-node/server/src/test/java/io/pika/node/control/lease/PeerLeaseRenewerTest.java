package io.pika.node.control.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.RequestParser;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerLeaseRenewerTest {
  private static final int SELF = 1;

  private final AtomicLong nowNanos = new AtomicLong(1);
  private final Lease lease = new Lease(nowNanos::get);
  private final Topology topology = new Topology();
  private final Set<Integer> asked = ConcurrentHashMap.newKeySet();
  /** The only one that backs others. */
  private volatile int backer;

  PeerLeaseRenewerTest() {
    topology.apply(new TopologyChange(1, false,
        IntStream.rangeClosed(1, 6).mapToObj(id -> new NodeInfo(id, "host", 1, 2, 3, "")).toList(),
        List.of(new Table(0, "t", 1, TableState.READY, false, "",
            List.of(new SlotRange(0, 0, 1, 1, List.of(1, 2))))),
        List.of(), List.of()));
  }

  private void answer(int node, PeerRequest request, Upstream.Callback callback) {
    try {
      Request parsed = RequestParser.inPlace(RequestLimits.of(1 << 20)).next(request.command());
      assertThat(PeerOperation.decode(Objects.requireNonNull(parsed)))
          .isInstanceOf(PeerOperation.ExtendLease.class);
    } catch (Exception malformed) {
      throw new AssertionError(malformed);
    }
    asked.add(node);
    callback.done(node == backer
        ? new PeerOutcome.Answered(Unpooled.EMPTY_BUFFER)
        : new PeerOutcome.Refused(PeerStatus.NOT_LEADER, 0));
  }

  @Test
  void whileTheManagerIsSilentAllOthersAreAskedInTurnUntilOneBacksThisNode() {
    lease.registeredAt(0);
    lease.extend(nowNanos.get(), 10_000, 100);
    try (
        PeerLeaseRenewer backers = new PeerLeaseRenewer(SELF, topology, lease, this::answer, nowNanos::get)) {
      backers.start();
      nowNanos.addAndGet(60_000_000);
      await().until(() -> asked.containsAll(Set.of(2, 3, 4, 5, 6)));
      assertThat(asked).doesNotContain(SELF);
      assertThat(lease.remainingMs()).as("nobody has backed it").isEqualTo(40);
      backer = 6;
      await().until(() -> lease.remainingMs() == 100);
    }
  }
}
