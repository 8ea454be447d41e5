package io.pika.node.coordinator.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.Transaction;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.Response;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** On a trusted node: carries the recovery of a MOVE from the writer of one table to that of another table of its tenant. Thread-safe. */
public final class CrossTableRelay {
  private final Topology topology;
  private final Relay relay;
  private final IntConsumer wake;
  private final Supplier<CompletableFuture<Boolean>> catchUp;

  /** @param catchUp yields whether this node's topology is current */
  public CrossTableRelay(Topology topology, Relay relay, IntConsumer wake,
      Supplier<CompletableFuture<Boolean>> catchUp) {
    this.topology = topology;
    this.relay = relay;
    this.wake = wake;
    this.catchUp = catchUp;
  }

  /** The caller has checked that the sender writes the request's table. */
  public void forward(PeerRequest request, PeerService.Answer answer) {
    Slot target;
    Message message;
    try {
      Request words = Transaction.parse(ByteBufUtil.getBytes(request.command()));
      target = new Slot(Integer.parseInt(words.text(2)), request.slotFrom());
      message = MessageCodec.message(Request.of(words.arg(0), words.arg(3)));
    } catch (IllegalArgumentException malformed) {
      answer.refuse(PeerStatus.TROUBLE, 0);
      return;
    } finally {
      request.command().release();
    }
    Table from = topology.table(request.table());
    if (from == null || !(message instanceof Message.Resolve || message instanceof Message.Commit)) {
      answer.refuse(PeerStatus.UNKNOWN_TABLE, 0);
    } else if (!send(from, target, message, request.timeoutMs(), answer)) {
      // A table that this node has yet to learn of must not look dropped.
      var _ = catchUp.get().thenAccept(current -> {
        if (!current) {
          answer.refuse(PeerStatus.NOT_LEADER, 0);
        } else if (!send(from, target, message, request.timeoutMs(), answer)) {
          ByteBuf reply = Unpooled.buffer();
          ReplyEncoder.write(
              MessageCodec.reply(message instanceof Message.Resolve ? Response.ABORTED : Response.DONE), 2,
              reply);
          answer.reply(reply);
        }
      });
    }
  }

  /** Returns false, without an answer, if the tenant has no such slot. */
  private boolean send(Table from, Slot target, Message message, int timeoutMs, PeerService.Answer answer) {
    Table table = topology.table(target.table());
    if (table == null || table.tenant() != from.tenant() || table.tenant() == Tenant.DEFAULT_ID
        || !table.isServerless()
        || table.state() != TableState.READY || target.slot() >= table.slots()) {
      return false;
    }
    if (Activator.isInactive(table)) {
      wake.accept(table.id());
      answer.refuse(PeerStatus.NOT_LEADER, 0);
    } else {
      relay.forward(new PeerRequest(table.id(), target.slot(), target.slot(),
          table.range(target.slot()).epoch(), PeerRequest.Order.NONE, 2, timeoutMs,
          MessageCodec.request(message).raw()), answer);
    }
    return true;
  }
}
