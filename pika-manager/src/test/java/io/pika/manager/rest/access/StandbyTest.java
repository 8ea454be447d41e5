package io.pika.manager.rest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.meta.MetadataException;
import io.pika.manager.rest.http.ApiError;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class StandbyTest {
  @Test
  void aStoreThatDoesNotAnswerIsAskedOnceInSomeSeconds() {
    AtomicLong nowMs = new AtomicLong();
    AtomicInteger asked = new AtomicInteger();
    Standby standby = new Standby(() -> "", () -> {
      if (asked.incrementAndGet() == 1) {
        throw new MetadataException(MetadataException.Kind.UNAVAILABLE, "away");
      }
      return List.of();
    }, nowMs::get);
    for (int caller = 0; caller < 3; caller++) {
      assertThatThrownBy(() -> standby.token("any")).isInstanceOf(ApiError.class);
    }
    assertThat(asked).hasValue(1);
    nowMs.addAndGet(10_000);
    assertThat(standby.token("any")).isNull();
    assertThat(asked).hasValue(2);
  }
}
