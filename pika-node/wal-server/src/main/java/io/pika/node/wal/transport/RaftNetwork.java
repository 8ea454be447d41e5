package io.pika.node.wal.transport;

import io.pika.core.model.NodeInfo;
import io.pika.core.rpc.WalMemberStatus;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/** Blocking calls between the members of raft groups. Thread-safe. */
public interface RaftNetwork {
  Duration TIMEOUT = Duration.ofSeconds(3);

  /** Answers the requests for one group. May block. */
  interface Handler {
    byte[] handle(Frame request) throws IOException;
  }

  /** The request may be delivered twice. An interrupt ends the call. */
  byte[] call(int node, Frame request, Duration timeout) throws IOException;

  void register(int group, Handler handler);

  void unregister(int group, Handler handler);

  InetSocketAddress address();

  Topology topology();

  default TimeoutClock clock() {
    return TimeoutClock.system();
  }

  default boolean shareMachine(int node, int otherNode) {
    NodeInfo one = topology().node(node);
    NodeInfo other = topology().node(otherNode);
    return one != null && other != null && one.machine().equals(other.machine());
  }

  /** Whether the node refuses the call, or answers that it does not lead the group. One that is slow or cut off does neither. */
  default boolean hasStoppedLeading(int node, int group) {
    long started = System.nanoTime();
    try {
      return !WalMemberStatus
          .parseFrom(call(node, new Frame(Frame.STATUS, group, new byte[0]), clock().extend(TIMEOUT)))
          .getLeader();
    } catch (IOException failed) {
      // Half of the timeout, because a handshake may give up earlier than the call.
      return System.nanoTime() - started < TIMEOUT.toNanos() / 2;
    }
  }

  /** Empty if the node does not answer, runs no member of the group, or has left its address to another node. */
  default Optional<WalMemberStatus> status(int node, int group) {
    try {
      return Optional
          .of(WalMemberStatus.parseFrom(call(node, new Frame(Frame.STATUS, group, new byte[0]), TIMEOUT)))
          .filter(status -> MemberId.parse(status.getMember()).node() == node);
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }
}
