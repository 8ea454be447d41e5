package io.pika.node.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.pika.core.bytes.Bytes;
import org.junit.jupiter.api.Test;

class IdempotentResultsTest {
  private static final Bytes TOKEN = Bytes.of("token");

  private long nowNanos;
  private final IdempotentResults results = new IdempotentResults(4000, () -> nowNanos);

  private IdempotentResults.Claim claim(int tenant, String key) throws HttpError {
    return results.claim(tenant, TOKEN, key, Bytes.EMPTY);
  }

  @Test
  void aRepeatWaitsForTheFirstAttemptAndOtherTokensHaveTheirOwnKeys() throws HttpError {
    IdempotentResults.Claim first = claim(1, "a");
    IdempotentResults.Claim repeat = claim(1, "a");
    assertThat(repeat.isFirst()).isFalse();
    assertThat(repeat.response()).isNotDone();
    results.complete(first, Response.PREFLIGHT);
    assertThat(repeat.response()).isCompletedWithValue(Response.PREFLIGHT);
    assertThat(results.claim(2, Bytes.of("other"), "a", Bytes.EMPTY).isFirst()).isTrue();
  }

  @Test
  void aFullShareRefusesNewKeysAndForgetsNone() throws HttpError {
    results.complete(claim(1, "a"),
        new Response(HttpResponseStatus.OK, Response.JSON, Bytes.of(new byte[5000])));
    claim(1, "b");
    assertThatThrownBy(() -> claim(1, "c")).hasMessageContaining("has not run");
    assertThat(claim(1, "a").response().join().status()).isEqualTo(HttpResponseStatus.CONFLICT);
    assertThat(claim(2, "c").isFirst()).isTrue();
    nowNanos += IdempotentResults.KEPT.toNanos();
    assertThat(claim(1, "a").isFirst()).isTrue();
    assertThat(claim(1, "d").isFirst()).isTrue();
  }
}
