package io.pika.manager.rest.access;

import io.pika.manager.rest.http.Call;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.text.Plural;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Logins that were refused, for the audit log. Whoever guesses must not be able to push everything else out of it, so after the first
 * ones there is an entry each minute, which says how many there were since.
 */
final class RefusedLogins {
  private static final int AT_ONCE = 20;
  private static final Duration EACH = Duration.ofMinutes(1);

  private final Attempts entries = new Attempts(AT_ONCE, EACH, 0);
  private final AtomicLong untold = new AtomicLong();
  private final LongSupplier nowMs;

  RefusedLogins(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  /** Not waited for: the answer is the same, and as fast, whatever becomes of the entry. */
  void add(Call call, String subject, String why) {
    if (entries.begin("", nowMs.getAsLong()) > 0) {
      untold.incrementAndGet();
      return;
    }
    long more = untold.getAndSet(0);
    String outcome = "refused: " + why
        + (more == 0 ? "" : ", after " + Plural.of(more, "unrecorded refusal"));
    call.term()
        .submit(
            new Request.Recorded(new Request.Note("begin-login", subject, outcome), call.caller().author()));
  }
}
