package io.pika.core.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * A node's roles and the ports that belong to them.
 *
 * @param name chosen by the operator or the provisioner, such as {@code compute-2}; may be empty, and is not unique over time
 * @param roles not empty; iterates in declaration order
 * @param servicePort gRPC port of the WAL and storage services; 0 without these roles
 * @param raftPort for traffic between WAL servers; 0 without that role
 */
public record NodeProfile(String name, Set<NodeRole> roles, int servicePort, int raftPort) {
  /** Every node at {@link FeatureLevel#CLASSIC}. */
  public static final NodeProfile CLASSIC = new NodeProfile("", Set.of(NodeRole.DATA), 0, 0);

  public NodeProfile {
    if (roles.isEmpty()) {
      throw new IllegalArgumentException("a node needs at least one role");
    }
    roles = Collections.unmodifiableSet(EnumSet.copyOf(roles));
  }
}
