package io.pika.node.coordinator.transport;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.coordinator.Delivery;
import io.pika.node.coordinator.Transport;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Runs messages for this node's slots on the calling thread, and sends the others past the router's queues. */
public final class NodeTransport implements Transport {
  private static final int RESP2 = 2;

  private final int self;
  private final Consumer<SlotTask> local;
  private final Upstream upstream;
  private final Relay relay;

  /** @param local runs a task without blocking */
  public NodeTransport(int self, Consumer<SlotTask> local, Upstream upstream, Relay relay) {
    this.self = self;
    this.local = local;
    this.upstream = upstream;
    this.relay = relay;
  }

  @Override
  public CompletableFuture<Delivery> send(Table table, int slot, Message message, long timeoutMs) {
    SlotRange range = table.range(slot);
    Request request = MessageCodec.request(message);
    PendingDelivery pending = new PendingDelivery();
    if (range.leader() == self) {
      local.accept(
          new SlotTask(table.id(), slot, range.epoch(), request, new TransactionStep(message), pending));
      return pending.result;
    }
    PeerRequest remote = new PeerRequest(table.id(), slot, slot, range.epoch(), PeerRequest.Order.NONE, RESP2,
        Math.toIntExact(timeoutMs), request.retainedRaw());
    if (table.isServerless() && !relay.isTrusted(self)) {
      relay.send(remote, pending);
    } else {
      upstream.sendUrgent(range.leader(), remote, pending);
    }
    return pending.result;
  }

  @Override
  public CompletableFuture<Delivery> sendAcross(int fromTable, Slot slot, Message message, long timeoutMs) {
    PendingDelivery pending = new PendingDelivery();
    relay.send(new PeerRequest(fromTable, slot.slot(), slot.slot(), 0, PeerRequest.Order.NONE, RESP2,
        Math.toIntExact(timeoutMs),
        TransactionFrames.across(slot.table(), MessageCodec.request(message)).raw()), pending);
    return pending.result;
  }

  @Override
  public void await(CompletableFuture<?> future, long timeoutMs) {
    try {
      future.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      // The caller finds the future incomplete.
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException bug) {
      throw new IllegalStateException(bug);
    }
  }
}
