package io.pika.core.grpc;

import java.util.Optional;

/** Derives what compute nodes authenticate with from the cluster secret, so that trusted processes verify it without a call. */
public final class ComputeKeys {
  static final String PREFIX = "pika-compute1.";

  private final Signer signer;

  /** The secret is empty in a loopback cluster without one. */
  public ComputeKeys(String clusterSecret, String clusterId) {
    signer = new Signer(
        new Signer(SecretCheck.ofNodes(clusterSecret, clusterId)).sign("pika-cluster1." + clusterId));
  }

  /** Returns {@code pika-compute1.NODE.VERSION[.TABLE]....HMAC}. */
  public String sign(ComputeCredential credential) {
    StringBuilder text = new StringBuilder(PREFIX).append(credential.node()).append('.')
        .append(credential.version());
    credential.tables().forEach(table -> text.append('.').append(table));
    return signer.sign(text.toString());
  }

  public Optional<ComputeCredential> verify(String text) {
    return signer.verify(PREFIX, text).map(fields -> new ComputeCredential(Integer.parseInt(fields.get(0)),
        Long.parseLong(fields.get(1)), fields.stream().skip(2).map(Integer::valueOf).toList()));
  }

  /** Replaces the cluster secret in every peer handshake with this compute node. */
  public byte[] peerKey(int node) {
    return signer.mac("pika-peer1." + node);
  }
}
