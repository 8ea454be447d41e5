package io.pika.node.server.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.server.session.Session;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionQuotasTest {
  private final ConnectionQuotas quotas = new ConnectionQuotas(new Topology(), () -> 1_000);

  private int leak(int tenant) {
    int taken = 0;
    while (taken < 1_000 && quotas.acquire(new Session(false), tenant, null) == null) {
      taken++;
    }
    return taken;
  }

  @Test
  void tenantsThatLeakConnectionsLeaveSomeForTheOthers() {
    assertThat(List.of(leak(1), leak(2), leak(3))).containsExactly(900, 90, 9);
    assertThat(requireNonNull(quotas.acquire(new Session(false), 1, null)).text())
        .startsWith("ERR max number of clients reached");
    assertThat(quotas.acquire(new Session(false), 4, null)).isNull();
  }

  @Test
  void theOperatorsOwnTablesMayUseEveryConnection() {
    assertThat(leak(Tenant.DEFAULT_ID)).isEqualTo(1_000);
  }
}
