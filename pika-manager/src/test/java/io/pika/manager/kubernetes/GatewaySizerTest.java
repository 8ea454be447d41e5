package io.pika.manager.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.settings.Settings;
import io.pika.manager.ManagerSettings;
import org.junit.jupiter.api.Test;

final class GatewaySizerTest {
  private static final long MINUTE_MS = 60_000;

  private final GatewaySizer sizer = new GatewaySizer(Settings.of(ManagerSettings.SPEC));

  @Test
  void sustainedLoadAddsGatewaysWithinTheBounds() {
    assertThat(sizer.replicas(0, new GatewaySizer.Load(0, 0, 0), 0)).isEqualTo(2);
    var busy = new GatewaySizer.Load(2, 100, 160_000);
    assertThat(sizer.replicas(2, busy, 0)).isEqualTo(2);
    assertThat(sizer.replicas(2, busy, GatewaySizer.SCALE_UP_DELAY_MS)).isEqualTo(4);
    assertThat(sizer.replicas(4, new GatewaySizer.Load(4, 1_000_000, 0), MINUTE_MS)).isEqualTo(8);
  }

  @Test
  void oneGatewayIsRemovedPerDelay() {
    var idle = new GatewaySizer.Load(5, 0, 0);
    assertThat(sizer.replicas(5, idle, 0)).isEqualTo(5);
    assertThat(sizer.replicas(5, idle, 10 * MINUTE_MS)).isEqualTo(4);
    assertThat(sizer.replicas(4, idle, 19 * MINUTE_MS)).isEqualTo(4);
    assertThat(sizer.replicas(4, idle, 20 * MINUTE_MS)).isEqualTo(3);
  }

  @Test
  void squareWaveAndSilentGatewaysRemoveNone() {
    for (int minute = 0; minute < 120; minute++) {
      var load = minute < 60
          ? new GatewaySizer.Load(4, minute % 10 < 5 ? 0 : 14_000, 0)
          : new GatewaySizer.Load(3, 0, 0);
      assertThat(sizer.replicas(4, load, minute * MINUTE_MS)).isEqualTo(4);
    }
  }
}
