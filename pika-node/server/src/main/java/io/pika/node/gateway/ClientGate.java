package io.pika.node.gateway;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.topology.Topology;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Scope;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Refuses data and pub/sub commands on nodes whose roles serve no clients: compute, WAL and storage. Any thread. */
public final class ClientGate {
  /** Session commands that need data, or that rely on what is sent only to nodes with clients. */
  private static final Set<Command> REFUSED = EnumSet.of(Command.SUBSCRIBE, Command.PSUBSCRIBE,
      Command.SSUBSCRIBE, Command.PUBLISH, Command.SPUBLISH,
      Command.MULTI, Command.WATCH, Command.WAIT, Command.WAITAOF, Command.SCANDB, Command.MONITOR,
      Command.CLUSTER,
      Command.SCRIPT, Command.SYNC);

  private final int self;
  private final Topology topology;
  private volatile boolean open = true;

  public ClientGate(int self, Topology topology) {
    this.self = self;
    this.topology = topology;
    topology.listen(_ -> update());
    update();
  }

  /** A node that was removed from the cluster keeps its last roles. */
  private synchronized void update() {
    NodeInfo node = topology.node(self);
    if (node != null) {
      open = node.acceptsClients();
    }
  }

  public boolean isOpen() { return open; }

  /** Null if this node runs the command for its own clients. A hot path. */
  public Reply.@Nullable Err refusal(Command command) {
    if (open || (command.scope() == Scope.SESSION && !REFUSED.contains(command))) {
      return null;
    }
    String example = topology.nodes().stream().filter(NodeInfo::acceptsClients)
        .min(Comparator.comparing((NodeInfo node) -> !node.has(NodeRole.GATEWAY))
            .thenComparingInt(NodeInfo::id))
        .map(node -> ", such as " + node.host() + ":" + node.clientPort()).orElse("");
    return Reply.error("ERR this node does not serve clients; connect to a gateway" + example);
  }
}
