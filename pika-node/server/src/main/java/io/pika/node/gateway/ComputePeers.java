package io.pika.node.gateway;

import io.netty.buffer.ByteBuf;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.grpc.RefusalCounters.Reason;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.coordinator.transport.CrossTableRelay;
import io.pika.node.coordinator.transport.Relay;
import io.pika.node.coordinator.transport.TransactionFrames;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.PeerTimer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Restricts compute nodes to what they need from peers, for the tables that they write: publishing messages, and relaying transaction steps. */
public final class ComputePeers implements PeerService {
  /** A message can arrive before the topology change that assigns its table, so a refusal waits for this many checks. */
  private static final int MAX_CHECKS = 40;
  private static final long CHECK_INTERVAL_MS = 10;
  private static final Pattern PUBLISH = Pattern.compile("\\*[1-9]\\d*\r\n\\$(7\r\n|8\r\nS)PUBLISH\r\n",
      Pattern.CASE_INSENSITIVE);
  private static final int PREFIX_BYTES = 32;

  private final PeerService service;
  private final Relay relay;
  private final CrossTableRelay across;
  private final Topology topology;
  private final PeerTimer timer;
  private final RefusalCounters refusals;

  private record Pending(PeerRequest request, Answer answer, long lastCheck) {}

  public ComputePeers(PeerService service, Relay relay, CrossTableRelay across, Topology topology,
      PeerTimer timer,
      RefusalCounters refusals) {
    this.across = across;
    this.service = service;
    this.relay = relay;
    this.topology = topology;
    this.timer = timer;
    this.refusals = refusals;
  }

  @Override
  public Session connected(int node, Executor loop, BooleanSupplier room) {
    return new Connection(node, loop, service.connected(node, loop, room));
  }

  private static boolean isPublish(ByteBuf command) {
    return PUBLISH.matcher(command.toString(command.readerIndex(),
        Math.min(PREFIX_BYTES, command.readableBytes()), StandardCharsets.US_ASCII)).lookingAt();
  }

  private final class Connection implements Session {
    private final int node;
    private final Executor loop;
    private final Session session;
    /** Bounded by the connection's limit on unanswered requests. */
    private final Deque<Pending> pending = new ArrayDeque<>();
    private long checks;
    private boolean checkScheduled;

    Connection(int node, Executor loop, Session session) {
      this.node = node;
      this.loop = loop;
      this.session = session;
    }

    @Override
    public void request(PeerRequest request, Answer answer) {
      Pending next = new Pending(request, answer, checks + MAX_CHECKS);
      if (isPublish(request.command()) || TransactionFrames.isStep(request.command())
          || TransactionFrames.isAcross(request.command())) {
        pending.add(next);
      } else {
        refuse(next);
      }
    }

    @Override
    public void batchEnd() {
      while (!pending.isEmpty()) {
        Table table = topology.table(pending.element().request().table());
        if (table != null
            && (table.rangeOf(node).isPresent() || table.layout().departing(node).isPresent())) {
          admit(pending.remove());
        } else if (checks >= pending.element().lastCheck()) {
          refuse(pending.remove());
        } else {
          scheduleCheck();
          break;
        }
      }
      session.batchEnd();
    }

    private void admit(Pending allowed) {
      if (TransactionFrames.isStep(allowed.request().command())) {
        relay.forward(allowed.request(), allowed.answer());
      } else if (TransactionFrames.isAcross(allowed.request().command())) {
        across.forward(allowed.request(), allowed.answer());
      } else {
        session.request(allowed.request(), allowed.answer());
      }
    }

    private void scheduleCheck() {
      if (!checkScheduled) {
        checkScheduled = true;
        timer.after(CHECK_INTERVAL_MS, () -> loop.execute(this::checkAgain));
      }
    }

    private void checkAgain() {
      checkScheduled = false;
      checks++;
      if (!pending.isEmpty()) {
        batchEnd();
      }
    }

    private void refuse(Pending denied) {
      refusals.of(topology.node(node) == null ? Reason.RELEASED : Reason.SCOPE).increment();
      denied.request().command().release();
      denied.answer().refuse(PeerStatus.UNKNOWN_TABLE, 0);
    }

    @Override
    public void room() {
      session.room();
    }

    @Override
    public void closed() {
      pending.forEach(this::refuse);
      pending.clear();
      session.closed();
    }
  }
}
