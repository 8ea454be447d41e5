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
 * @param revision the software revision that it runs; may be empty
 * @param host the machine that it runs on, if its address does not tell; may be empty
 * @param shared a compute node that serves many tenants. The manager sets it on a node of the pool, and never clears it
 */
public record NodeProfile(String name, Set<NodeRole> roles, int servicePort, int raftPort, String revision,
    String host, boolean shared) {
  /** Every node at {@link FeatureLevel#CLASSIC}. */
  public static final NodeProfile CLASSIC = new NodeProfile("", Set.of(NodeRole.DATA), 0, 0);
  public static final String LABEL_RULE = "at most 253 letters, digits, dots, hyphens and underscores";

  /** Without labels. */
  public NodeProfile(String name, Set<NodeRole> roles, int servicePort, int raftPort) {
    this(name, roles, servicePort, raftPort, "", "");
  }

  public NodeProfile(String name, Set<NodeRole> roles, int servicePort, int raftPort, String revision,
      String host) {
    this(name, roles, servicePort, raftPort, revision, host, false);
  }

  public NodeProfile {
    if (roles.isEmpty()) {
      throw new IllegalArgumentException("a node needs at least one role");
    }
    roles = Collections.unmodifiableSet(EnumSet.copyOf(roles));
  }

  public NodeProfile withShared(boolean now) {
    return new NodeProfile(name, roles, servicePort, raftPort, revision, host, now);
  }

  /** Whether the text may be a revision or host label. */
  public static boolean isLabel(String text) {
    return text.matches("[A-Za-z0-9._-]{0,253}");
  }
}
