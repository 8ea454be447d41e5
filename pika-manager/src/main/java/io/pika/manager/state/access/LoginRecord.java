package io.pika.manager.state.access;

import java.time.Duration;

/**
 * That somebody is logged in. What they may do is looked up with each request, by the account or the token.
 *
 * @param id the SHA-256 of what the browser keeps, in hexadecimal
 * @param account empty: logged in with a token
 * @param token 0: with an account
 * @param expiresAtMs unless it is used before
 */
public record LoginRecord(String id, String account, int token, long createdAtMs, long expiresAtMs) {
  /** Unused for so long, it ends. */
  public static final Duration IDLE = Duration.ofHours(1);
  /** It ends in any case. */
  public static final Duration LONGEST = Duration.ofHours(12);
  /** Not written again for less: a page that watches asks many times a minute. */
  private static final Duration WORTH_WRITING = Duration.ofMinutes(10);

  public static LoginRecord begun(String id, String account, int token, long nowMs) {
    return new LoginRecord(id, account, token, nowMs, nowMs + IDLE.toMillis());
  }

  public boolean isOver(long nowMs) {
    return expiresAtMs <= nowMs;
  }

  /** Of the same account or the same token. */
  public boolean isOfTheSame(LoginRecord other) {
    return account.equals(other.account) && token == other.token;
  }

  /** As it is after it was used now. */
  public LoginRecord used(long nowMs) {
    long end = Math.min(nowMs + IDLE.toMillis(), createdAtMs + LONGEST.toMillis());
    return new LoginRecord(id, account, token, createdAtMs, end);
  }

  /** Whether that it was used now is worth writing down. */
  public boolean isDue(long nowMs) {
    return used(nowMs).expiresAtMs() - expiresAtMs >= WORTH_WRITING.toMillis();
  }
}
