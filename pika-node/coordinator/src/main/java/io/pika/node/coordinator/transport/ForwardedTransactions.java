package io.pika.node.coordinator.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.node.coordinator.ReplayHome;
import io.pika.node.coordinator.TransactionErrors;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.RouteErrors;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Coordinates the transactions that gateways forward, and passes all other peer requests on. */
public final class ForwardedTransactions implements PeerService {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedTransactions.class);

  private final PeerService service;
  private final Leadership leadership;
  private final Consumer<SlotTask> local;
  private final Starter starter;
  private final Relay relay;

  /** Submits a transaction to this node's coordinator. */
  public interface Starter {
    void start(int table, Request transaction, long timeoutMs, @Nullable ReplayHome home, ReplySink sink);
  }

  public ForwardedTransactions(PeerService service, Leadership leadership, Consumer<SlotTask> local,
      Starter starter, Relay relay) {
    this.service = service;
    this.leadership = leadership;
    this.local = local;
    this.starter = starter;
    this.relay = relay;
  }

  @Override
  public Session connected(int node, Executor loop, BooleanSupplier room) {
    Session session = service.connected(node, loop, room);
    return new Session() {
      @Override
      public void request(PeerRequest request, Answer answer) {
        if (TransactionFrames.isRun(request.command())) {
          relay.suggest(node);
          accept(request, answer);
        } else {
          session.request(request, answer);
        }
      }

      @Override
      public void batchEnd() {
        session.batchEnd();
      }

      @Override
      public void room() {
        session.room();
      }

      @Override
      public void closed() {
        session.closed();
      }
    };
  }

  private void accept(PeerRequest request, Answer answer) {
    Request transaction;
    try {
      transaction = TransactionFrames.transactionOf(request.command());
    } catch (IllegalArgumentException malformed) {
      LOG.error("A peer forwarded a malformed transaction: {}", malformed.getMessage());
      answer.refuse(PeerStatus.TROUBLE, 0);
      return;
    } finally {
      request.command().release();
    }
    new Forwarded(request, transaction, answer).begin();
  }

  /** As a task's reply, it receives the result of a replay's lookup. */
  private final class Forwarded implements TaskReply {
    private final PeerRequest request;
    private final Request transaction;
    private final Answer answer;
    private final @Nullable TaggedHome home;
    private final boolean isReplay;

    Forwarded(PeerRequest request, Request transaction, Answer answer) {
      this.request = request;
      this.transaction = transaction;
      this.answer = answer;
      Tagged tagged = Tagged.of(request);
      this.home = tagged == null ? null : new TaggedHome(leadership, local, request, tagged);
      this.isReplay = tagged != null && tagged.tag().isReplay();
    }

    void begin() {
      Verdict verdict = leadership.check(request.table(), request.slotFrom(), request.epoch());
      if (verdict != Verdict.LEADS) {
        refused(verdict);
      } else if (home != null && isReplay) {
        home.recall(this);
      } else {
        start();
      }
    }

    @Override
    public void done(Reply recalled) {
      if (recalled.equals(TaggedHome.NOT_STORED)) {
        start();
      } else if (recalled instanceof Reply.Err && !recalled.equals(RouteErrors.SWITCHED)) {
        answer.refuse(PeerStatus.UNCONFIRMED, 0);
      } else {
        send(recalled);
      }
    }

    @Override
    public void refused(Verdict why) {
      answer.refuse(PeerStatus.NOT_LEADER, 0);
    }

    /** Ends before the gateway's deadline, so that a timeout has a known outcome. */
    private void start() {
      starter.start(request.table(), transaction, request.timeoutMs() * 9L / 10, home, this::finished);
    }

    /** Compares by identity, because a script can return any error text. */
    @SuppressWarnings("ReferenceEquality")
    private void finished(Reply reply) {
      if (home != null && reply == TransactionErrors.UNKNOWN) {
        answer.refuse(PeerStatus.UNCONFIRMED, 0);
      } else if (home != null && reply == TransactionErrors.UNAVAILABLE && !home.isLed()) {
        refused(Verdict.NOT_LEADER);
      } else {
        send(reply);
      }
    }

    private void send(Reply reply) {
      ByteBuf encoded = Unpooled.buffer();
      ReplyEncoder.write(reply, request.protocol(), encoded);
      answer.reply(encoded);
    }
  }
}
