package io.pika.cli.standalone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SupervisorTest {
  private final CompletableFuture<Boolean> stop = new CompletableFuture<>();
  private final AtomicInteger runs = new AtomicInteger();

  @Test
  void failedReplacementsAreRetriedUntilTheServerStops() throws Exception {
    new Supervisor("the role").runUntil(stop, started -> {
      switch (runs.incrementAndGet()) {
        case 1 -> started.run();
        case 2 -> throw new IOException("No space left on device");
        case 3 -> throw new IllegalStateException("a bug");
        default -> stop.complete(true);
      }
    });
    assertThat(runs).hasValue(4);
  }

  @Test
  void aFailedFirstStartIsReported() {
    Supervisor.Role role = _ -> {
      runs.incrementAndGet();
      throw new IOException("the port is in use");
    };
    assertThatThrownBy(() -> new Supervisor("the role").runUntil(stop, role))
        .hasMessage("the port is in use");
    assertThat(runs).hasValue(1);
  }
}
