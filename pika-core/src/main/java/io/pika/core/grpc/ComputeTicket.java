package io.pika.core.grpc;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Lets one compute process register once. Written as {@code pika-ticket1.ISSUED.ID.HMAC}, under the cluster secret. */
public record ComputeTicket(long issuedAtMs, UUID id) {
  public static final String PREFIX = "pika-ticket1.";
  public static final Duration LIFETIME = Duration.ofMinutes(10);

  public static String issue(String clusterSecret, long nowMs) {
    return new Signer(clusterSecret).sign(PREFIX + nowMs + "." + UUID.randomUUID());
  }

  /** Checks only the signature. A cluster without a secret has no tickets. */
  public static Optional<ComputeTicket> verify(String clusterSecret, String text) {
    if (clusterSecret.isEmpty()) {
      return Optional.empty();
    }
    return new Signer(clusterSecret).verify(PREFIX, text)
        .map(fields -> new ComputeTicket(Long.parseLong(fields.get(0)), UUID.fromString(fields.get(1))));
  }
}
