package io.pika.node.compute.capacity;

import io.netty.buffer.ByteBuf;
import io.pika.node.coordinator.transport.TransactionFrames;
import io.pika.node.gateway.readrouting.ReadFrames;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Delays the forwarded requests of a table that has used up its CPU budget, but never long enough to time out. Refuses those that are too large. */
public final class Throttle implements PeerService {
  static final long MAX_DELAY_MS = 1000;
  private static final long CHECK_INTERVAL_MS = 10;

  private final PeerService service;
  private final NodeCapacity capacity;
  private final PeerTimer timer;

  private record Delayed(PeerRequest request, Answer answer) {}

  /** One table's delayed requests, in order. The connection's limit on unanswered requests bounds them. */
  private static final class Backlog {
    final List<Delayed> requests = new ArrayList<>();
    /** An earlier request of these slots was refused meanwhile. The peer repeats it, and the delayed ones must not overtake it. */
    final Set<Integer> refusedSlots = ConcurrentHashMap.newKeySet();
    long deadlineMs = Long.MAX_VALUE;
  }

  public Throttle(PeerService service, NodeCapacity capacity, PeerTimer timer) {
    this.service = service;
    this.capacity = capacity;
    this.timer = timer;
  }

  @Override
  public Session connected(int node, Executor loop, BooleanSupplier room) {
    return new Connection(loop, service.connected(node, loop, room));
  }

  private final class Connection implements Session {
    private final Executor loop;
    private final Session session;
    private final Map<Integer, Backlog> backlogs = new ConcurrentHashMap<>();
    private boolean checkScheduled;

    Connection(Executor loop, Session session) {
      this.loop = loop;
      this.session = session;
    }

    @Override
    public void request(PeerRequest request, Answer answer) {
      if ((backlogs.containsKey(request.table()) || capacity.isExhausted(request.table()))
          && !isExempt(request)) {
        Backlog backlog = backlogs.computeIfAbsent(request.table(), _ -> new Backlog());
        backlog.requests.add(new Delayed(request, answer));
        backlog.deadlineMs = Math.min(backlog.deadlineMs,
            timer.nowMs() + Math.min(MAX_DELAY_MS, request.timeoutMs() / 4));
        capacity.delayedRequests.increment();
        scheduleCheck();
      } else {
        run(request, answer);
      }
    }

    /** Delaying these would let a busy writer stall its readers, or keep slots locked. */
    private static boolean isExempt(PeerRequest request) {
      return request.command().getByte(request.command().readerIndex()) == ReadFrames.BARRIER
          || TransactionFrames.isStep(request.command());
    }

    private void run(PeerRequest request, Answer answer) {
      if (request.command().readableBytes() > capacity.maxRequestBytes() && !isExempt(request)) {
        request.command().release();
        answer.reply(Reply.error("ERR the request is larger than the " + (capacity.maxRequestBytes() >> 20)
            + " MB that shared compute accepts; send less at once, or use dedicated compute"),
            request.protocol());
        return;
      }
      capacity.count(request);
      session.request(request,
          request.order() == PeerRequest.Order.NONE ? answer : new OrderedAnswer(request, answer, backlogs));
    }

    private void scheduleCheck() {
      if (!checkScheduled && !backlogs.isEmpty()) {
        checkScheduled = true;
        timer.after(CHECK_INTERVAL_MS, () -> loop.execute(this::check));
      }
    }

    private void check() {
      checkScheduled = false;
      capacity.chargeIfDue();
      backlogs.forEach((table, backlog) -> {
        if (!capacity.isExhausted(table) || timer.nowMs() >= backlog.deadlineMs) {
          release(backlog);
          backlogs.remove(table);
          session.batchEnd();
        }
      });
      scheduleCheck();
    }

    private void release(Backlog backlog) {
      for (Delayed next : backlog.requests) {
        if (next.request.order() != PeerRequest.Order.NONE
            && backlog.refusedSlots.contains(next.request.slotFrom())) {
          refuse(next);
        } else {
          run(next.request, next.answer);
        }
      }
    }

    private static void refuse(Delayed delayed) {
      delayed.request.command().release();
      delayed.answer.refuse(PeerStatus.NOT_LEADER, 0);
    }

    @Override
    public void batchEnd() {
      session.batchEnd();
      capacity.chargeIfDue();
    }

    @Override
    public void room() {
      session.room();
    }

    @Override
    public void closed() {
      backlogs.values().forEach(backlog -> backlog.requests.forEach(Connection::refuse));
      backlogs.clear();
      session.closed();
    }
  }

  /** Tells the table's backlog of a refusal. */
  private record OrderedAnswer(PeerRequest request, Answer answer,
      Map<Integer, Backlog> backlogs) implements Answer {
    @Override
    public void reply(ByteBuf reply) {
      answer.reply(reply);
    }

    @Override
    public void reply(Reply reply, int protocol) {
      answer.reply(reply, protocol);
    }

    @Override
    public void continues(long reply, ByteBuf bytes) {
      answer.continues(reply, bytes);
    }

    @Override
    public void refuse(PeerStatus status, long epoch) {
      Backlog backlog = backlogs.get(request.table());
      if (backlog != null) {
        backlog.refusedSlots.add(request.slotFrom());
      }
      answer.refuse(status, epoch);
    }
  }
}
