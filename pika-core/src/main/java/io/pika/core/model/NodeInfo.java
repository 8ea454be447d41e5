package io.pika.core.model;

/**
 * How a node is reached.
 *
 * @param id given by the manager at the first registration, from 1, never used again
 * @param host address that clients and other nodes use
 * @param clientPort RESP
 * @param tlsPort RESP over TLS; 0: none
 * @param peerPort requests forwarded by other nodes
 * @param adminPort HTTP: metrics and health
 * @param zone failure domain; empty when the operator named none
 */
public record NodeInfo(int id, String host, int clientPort, int tlsPort, int peerPort, int adminPort,
    String zone, NodeProfile profile) {
  /** A node with the data role only. */
  public NodeInfo(int id, String host, int clientPort, int tlsPort, int peerPort, int adminPort,
      String zone) {
    this(id, host, clientPort, tlsPort, peerPort, adminPort, zone, NodeProfile.CLASSIC);
  }

  /** Without TLS for clients. */
  public NodeInfo(int id, String host, int clientPort, int peerPort, int adminPort, String zone) {
    this(id, host, clientPort, 0, peerPort, adminPort, zone);
  }

  public boolean has(NodeRole role) {
    return profile.roles().contains(role);
  }

  public boolean acceptsClients() {
    return has(NodeRole.DATA) || has(NodeRole.GATEWAY);
  }

  /** Equal for nodes on one machine: the host label, or else the address. */
  public String machine() {
    return profile.host().isEmpty() ? host : profile.host();
  }
}
