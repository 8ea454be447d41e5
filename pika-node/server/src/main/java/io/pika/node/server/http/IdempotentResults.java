package io.pika.node.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.pika.core.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * This gateway's responses to requests with an Idempotency-Key. Nothing is evicted early, because that would let a request run twice: a
 * full store refuses new keys. Thread-safe.
 */
final class IdempotentResults {
  static final Duration KEPT = Duration.ofMinutes(5);
  static final int MAX_RESPONSE_BYTES = 64 << 10;

  private static final int ENTRY_BYTES = 400;
  private static final int TENANT_SHARES = 4;
  private static final Response NOT_KEPT = Response.error(HttpResponseStatus.CONFLICT,
      "ERR a request with this Idempotency-Key has run, but its response was too large to keep");

  private final long maxBytes;
  private final LongSupplier nanoTime;
  private final SequencedMap<Bytes, Entry> entries = new LinkedHashMap<>();
  private final Map<Integer, Long> bytesByTenant = new HashMap<>();
  private long bytes;

  /** Whoever gets the first claim must {@link IdempotentResults#complete} it. */
  record Claim(Bytes id, CompletableFuture<Response> response, boolean isFirst) {}

  private record Entry(int tenant, Bytes fingerprint, long atNanos, CompletableFuture<Response> response) {}

  IdempotentResults(long maxBytes, LongSupplier nanoTime) {
    this.maxBytes = maxBytes;
    this.nanoTime = nanoTime;
  }

  synchronized Claim claim(int tenant, Bytes token, String key, Bytes fingerprint) throws HttpError {
    expire();
    Bytes id = digest(token.array(), key.getBytes(StandardCharsets.ISO_8859_1));
    Entry entry = entries.get(id);
    if (entry != null) {
      if (!entry.fingerprint.equals(fingerprint)) {
        throw new HttpError(HttpResponseStatus.UNPROCESSABLE_ENTITY,
            "ERR this Idempotency-Key was used for a different request");
      }
      return new Claim(id, entry.response, false);
    }
    if (!hasRoom(tenant, ENTRY_BYTES)) {
      throw new HttpError(HttpResponseStatus.TOO_MANY_REQUESTS,
          "ERR too many recent idempotency keys; the request has not run, so try again later");
    }
    entry = new Entry(tenant, fingerprint, nanoTime.getAsLong(), new CompletableFuture<>());
    entries.put(id, entry);
    count(tenant, ENTRY_BYTES);
    return new Claim(id, entry.response, true);
  }

  @SuppressWarnings("ReferenceEquality") // The key may have expired and been claimed again.
  synchronized void complete(Claim claim, Response response) {
    Entry entry = entries.get(claim.id);
    Response kept = NOT_KEPT;
    if (entry != null && entry.response == claim.response && !entry.response.isDone()) {
      int size = response.body().size();
      kept = size <= MAX_RESPONSE_BYTES && hasRoom(entry.tenant, size) ? response : NOT_KEPT;
      count(entry.tenant, kept.body().size());
    }
    claim.response.complete(kept);
  }

  private boolean hasRoom(int tenant, int more) {
    return bytes + more <= maxBytes
        && bytesByTenant.getOrDefault(tenant, 0L) + more <= maxBytes / TENANT_SHARES;
  }

  private void expire() {
    while (!entries.isEmpty()
        && nanoTime.getAsLong() - entries.firstEntry().getValue().atNanos >= KEPT.toNanos()) {
      Entry old = entries.pollFirstEntry().getValue();
      count(old.tenant, -ENTRY_BYTES - (old.response.isDone() ? old.response.join().body().size() : 0));
    }
  }

  private void count(int tenant, long change) {
    bytes += change;
    bytesByTenant.merge(tenant, change, (before, more) -> before + more == 0 ? null : before + more);
  }

  static Bytes digest(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] part : parts) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
        digest.update(part);
      }
      return Bytes.of(digest.digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }
}
