package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.HandOverAnswer;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.SlotsAsked;
import io.pika.manager.plan.HandOver;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.LeadershipRequest.SlotSpan;
import io.pika.manager.state.request.Request.Voter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NodeOrdersTest {
  private static final int TABLE = 7;
  private static final Voter LEADER = new Voter(1, 100);
  private static final Voter HEIR = new Voter(2, 200);

  private long nowNanos = 1;
  private final NodeOrders orders = new NodeOrders(() -> nowNanos, 4);
  private final List<Order> sent = new ArrayList<>();

  private final NodeOrders.Line line = new NodeOrders.Line() {
    @Override
    public void send(Order order) {
      sent.add(order);
    }

    @Override
    public void end() {}
  };

  private static HandOver handOver(SlotSpan... slots) {
    return new HandOver(TABLE, List.of(slots), 3, LEADER, HEIR);
  }

  /** The leader lets go of all that it was asked for last. */
  private LeadershipRequest.HandOver letGo(String why) {
    Order last = sent.getLast();
    LeadershipRequest.HandOver decided = orders.handedOver(LEADER.node(), LEADER.process(),
        OrderAnswer.newBuilder().setId(last.getId())
            .setHandOver(
                HandOverAnswer.newBuilder().addAllLetGo(last.getHandOver().getSlotsList()).setWhy(why))
            .build());
    return Objects.requireNonNull(decided);
  }

  private List<String> asked() {
    return sent.getLast().getHandOver().getSlotsList().stream()
        .map((SlotsAsked slots) -> slots.getFrom() + "-" + slots.getTo()).toList();
  }

  private void goOn() {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
    orders.goOn();
  }

  private void attend() {
    orders.attends(LEADER.node(), LEADER.process(), line);
    orders.attends(HEIR.node(), HEIR.process(), line);
  }

  @Test
  void aQuestionWaitsWhileTheLineIsFull() throws InterruptedException {
    AtomicInteger fullChecks = new AtomicInteger(3);
    orders.attends(LEADER.node(), LEADER.process(), new NodeOrders.Line() {
      @Override
      public boolean isFull() { return fullChecks.getAndDecrement() > 0; }

      @Override
      public void send(Order order) {
        if (fullChecks.get() < 0) {
          orders.answered(LEADER.node(), LEADER.process(),
              OrderAnswer.newBuilder().setId(order.getId()).build());
        }
      }

      @Override
      public void end() {}
    });

    assertThat(orders.question(LEADER.node(), Order.newBuilder(), Duration.ofSeconds(20))).isNotNull();
  }

  @Test
  void slotsAreHandedOverInPortionsThatGrowAsTheHeirGetsWarm() {
    attend();
    orders.handOver(handOver(new SlotSpan(0, 1), new SlotSpan(10, 29)));
    assertThat(asked()).containsExactly("0-1", "10-11");
    assertThat(letGo("").slots()).containsExactly(new SlotSpan(0, 1), new SlotSpan(10, 11));
    orders.goOn();
    assertThat(sent).as("before clients have caught up").hasSize(1);
    goOn();
    assertThat(asked()).containsExactly("12-19");
    letGo("");
    goOn();
    assertThat(asked()).containsExactly("20-29");
    letGo("");
    goOn();
    assertThat(sent).as("nothing is left").hasSize(3);
  }

  @Test
  void aProcessThatIsNewBeginsWithFewAgain() {
    attend();
    orders.handOver(handOver(new SlotSpan(0, 3)));
    letGo("");
    orders.attends(HEIR.node(), HEIR.process() + 1, line);
    goOn();
    orders.handOver(handOver(new SlotSpan(4, 19)));
    assertThat(asked()).containsExactly("4-7");
  }

  @Test
  void whatALeaderCannotLetGoOfIsAskedForLaterAndWithMorePatience() {
    attend();
    orders.handOver(handOver(new SlotSpan(0, 99)));
    int patienceMs = sent.getLast().getHandOver().getPatienceMs();
    letGo("1 slots are held by a long command");
    goOn();
    assertThat(sent).hasSize(1);
    nowNanos += TimeUnit.SECONDS.toNanos(1);
    orders.handOver(handOver(new SlotSpan(0, 99)));
    assertThat(sent.getLast().getHandOver().getPatienceMs()).isEqualTo(2 * patienceMs);
  }
}
