package io.pika.manager.rest.access;

import io.pika.core.meta.MetadataException;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.state.access.TokenRecord;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a manager knows while another one leads: who that is, and which tokens there are, so that it can be measured. It has no other
 * state. Tokens are read again when they are some seconds old: whoever guesses does not keep the store busy.
 */
public final class Standby {
  private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
  private static final long FRESH_MS = 5_000;

  private final Supplier<String> leader;
  private final Supplier<List<TokenRecord>> stored;
  private final LongSupplier nowMs;
  /** Null: the store did not answer when it was asked last. */
  private @Nullable List<TokenRecord> tokens;
  private long readAtMs = Long.MIN_VALUE;

  /**
   * @param leader address of the manager that leads; empty when there is none, or it is not known
   * @param stored reads the tokens from the metadata store
   */
  public Standby(Supplier<String> leader, Supplier<List<TokenRecord>> stored, LongSupplier nowMs) {
    this.leader = leader;
    this.stored = stored;
    this.nowMs = nowMs;
  }

  public String leader() {
    return leader.get();
  }

  /** Null: there is none with that hash. While the store does not answer, one caller in some seconds waits for it, and no other. */
  synchronized @Nullable TokenRecord token(String sha256) {
    long now = nowMs.getAsLong();
    if (readAtMs == Long.MIN_VALUE || Math.abs(now - readAtMs) > FRESH_MS) {
      readAtMs = now;
      tokens = null;
      try {
        tokens = stored.get();
      } catch (MetadataException trouble) {
        LOG.debug("tokens cannot be read", trouble);
      }
    }
    if (tokens == null) {
      throw new ApiError(503, "store_unreachable", "the metadata store is not responding",
          "try again in a few seconds");
    }
    return tokens.stream().filter(token -> token.sha256().equals(sha256)).findFirst().orElse(null);
  }
}
