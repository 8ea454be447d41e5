package io.pika.node.coordinator.transport;

import io.pika.node.coordinator.Delivery;
import io.pika.node.coordinator.ReplayHome;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The slot to which a gateway sent a tagged transaction. See docs/internals/protocols.md. */
final class TaggedHome implements ReplayHome {
  /** Stands for "no stored reply". Stored replies are encoded, and so never equal to it. */
  static final Reply NOT_STORED = Reply.simple("not stored");

  private final Leadership leadership;
  private final Consumer<SlotTask> local;
  private final Slot home;
  private final long epoch;
  private final Tagged tagged;

  TaggedHome(Leadership leadership, Consumer<SlotTask> local, PeerRequest request, Tagged tagged) {
    this.leadership = leadership;
    this.local = local;
    this.home = new Slot(request.table(), request.slotFrom());
    this.epoch = request.epoch();
    this.tagged = tagged;
  }

  @Override
  public int slot() {
    return home.slot();
  }

  @Override
  public boolean isLed() { return leadership.check(home.table(), home.slot(), epoch) == Verdict.LEADS; }

  @Override
  public CompletableFuture<Delivery> decide(Message.Decide decide, Reply reply) {
    PendingDelivery pending = new PendingDelivery();
    run(MessageCodec.request(decide), new TransactionStep(decide), tagged.storing(reply), pending);
    return pending.result;
  }

  /** Runs an empty command under a replay's tag. That returns the stored reply, or else keeps all earlier attempts from deciding. */
  void recall(TaskReply reply) {
    KeyHandler nothing = (_, _) -> NOT_STORED;
    run(Request.of(Command.PING.redisName()), nothing, tagged, reply);
  }

  private void run(Request request, SlotJob job, Tagged tag, TaskReply reply) {
    local.accept(new SlotTask(home.table(), home.slot(), epoch, request, job, reply, false, 0, tag));
  }
}
