package io.pika.manager.plan.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.plan.scaling.HostPlanner.Host;
import io.pika.manager.plan.scaling.HostPlanner.Reservation;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class HostPlannerTest {
  @Test
  void movesTheSmallestTableThatIsEnough() {
    assertThat(movedUnits(host(1, 6, 3), host())).contains(3.0);
  }

  @Test
  void otherwiseMovesTheLargestThatFits() {
    assertThat(movedUnits(host(1, 2, 8), host(5))).contains(2.0);
  }

  @Test
  void needsAnExcessAndRoomAndAnIdleNode() {
    assertThat(movedUnits(host(4, 4), host())).isEmpty();
    assertThat(movedUnits(host(5, 5), host(4))).isEmpty();
    assertThat(HostPlanner.plan(List.of(host(5, 5), host()), (_, _) -> Optional.empty())).isEmpty();
  }

  private static Host host(double... reserved) {
    return new Host("host", 8,
        DoubleStream.of(reserved).mapToObj(units -> new Reservation(1, 1, units)).toList());
  }

  private static Optional<Double> movedUnits(Host... hosts) {
    return HostPlanner.plan(List.of(hosts), (_, _) -> Optional.of(2)).map(move -> move.reservation().units());
  }
}
