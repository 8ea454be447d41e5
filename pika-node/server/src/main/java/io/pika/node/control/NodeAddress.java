package io.pika.node.control;

import io.pika.core.model.NodeProfile;

/**
 * How this node wants to be reached, and what it is, as told at registration.
 *
 * @param tlsPort 0: none
 */
public record NodeAddress(String host, int clientPort, int tlsPort, int peerPort, int adminPort, String zone,
    String softwareVersion, NodeProfile profile) {
  /** Of a node with the data role only. */
  public NodeAddress(String host, int clientPort, int tlsPort, int peerPort, int adminPort, String zone,
      String softwareVersion) {
    this(host, clientPort, tlsPort, peerPort, adminPort, zone, softwareVersion, NodeProfile.CLASSIC);
  }
}
