package io.pika.node.notification.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.notification.feed.Feed;
import io.pika.proxy.peer.SystemTimer;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Orderings and bounds that a running cluster does not reach on demand. */
class TrackerTest {
  private static final int BUDGET_BYTES = 4 * 700;

  private final Topology topology = new Topology();
  private final SystemTimer timer = new SystemTimer();
  private final Feed feed = new Feed("TEST", new Feed.Network(1, topology, (_, _, _) -> {
    throw new AssertionError("there is no other node");
  }, timer), new Feed.Producers() {
    @Override
    public Set<Integer> nodes(Table table) {
      return Set.of(1);
    }

    @Override
    public boolean hasHistory(int table) {
      return true;
    }
  });
  private final Tracking tracking = new Tracking(feed, topology, BUDGET_BYTES);

  @AfterEach
  void stop() {
    timer.close();
  }

  private Tracker start(TrackingOptions.Option... flags) {
    Table table = new Table(0, "t", 1, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, 1, 1, List.of(1))));
    topology.apply(new TopologyChange(1, true, List.of(), List.of(table), List.of(), List.of()));
    TrackingOptions options = new TrackingOptions(Set.of(flags), 0, List.of()).appliedTo(null);
    Tracker tracker = tracking.open(0, options, () -> {});
    tracker.start(options);
    return tracker;
  }

  private void change(String key) {
    Objects.requireNonNull(feed.source(0)).event(Bytes.of(key).array());
  }

  @Test
  void invalidationsAndFlushesFollowTheReadInFlight() {
    Tracker tracker = start();
    tracker.read(1, Request.of("GET", "a"));
    change("a");
    assertThat(tracker.take(0)).isEmpty();
    assertThat(tracker.take(1)).containsExactly(Reply.array(Reply.bulk("a")));
    tracker.read(2, Request.of("GET", "a"));
    tracker.flush();
    assertThat(tracker.take(1)).containsExactly(Reply.NIL);
    assertThat(tracker.take(2)).containsExactly(Reply.NIL);
    assertThat(tracker.take(3)).isEmpty();
  }

  @Test
  void invalidationsAreInTheOrderOfTheChangesNotOfTheReads() {
    Tracker tracker = start();
    tracker.read(1, Request.of("GET", "a"));
    tracker.read(2, Request.of("GET", "b"));
    change("b");
    change("a");
    assertThat(tracker.take(2)).containsExactly(Reply.array(Reply.bulk("b")), Reply.array(Reply.bulk("a")));
  }

  @Test
  void theOldestKeyIsInvalidatedAtTheBudgetAndCloseFreesEverything() {
    Tracker tracker = start();
    tracker.read(1, Request.of("MGET", "a", "b", "a", "c"));
    assertThat(tracker.take(1)).containsExactly(Reply.array(Reply.bulk("b")));
    tracker.close();
    assertThat(tracking.keyBytes).hasValue(0);
    assertThat(feed.source(0)).isNull();
  }

  @Test
  void aClientThatTakesNothingGetsAFlush() {
    Tracker tracker = start(TrackingOptions.Option.BCAST);
    IntStream.range(0, 4).forEach(i -> change("x".repeat(1 << 20) + i));
    assertThat(tracker.take(0)).containsExactly(Reply.NIL);
  }

  @Test
  void noloopReportsAChangeThatRacedAnOwnWriteWithoutEffect() {
    Tracker tracker = start(TrackingOptions.Option.NOLOOP);
    tracker.read(1, Request.of("GET", "a"));
    tracker.suppress(2, Request.of("SETNX", "a", "1"));
    change("a");
    tracker.answered(2, Reply.ZERO);
    assertThat(tracker.take(2)).containsExactly(Reply.array(Reply.bulk("a")));
  }
}
