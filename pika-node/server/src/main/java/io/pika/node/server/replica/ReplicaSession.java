package io.pika.node.server.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.node.gateway.readrouting.ReadFrames;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes barriers and replica reads out of a peer's requests. They have no order, so they pass the others. */
record ReplicaSession(ReplicaServer server, PeerService.Session others, Executor loop,
    BooleanSupplier hasRoom)
    implements
      PeerService.Session {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaSession.class);

  @Override
  public void request(PeerRequest request, PeerService.Answer answer) {
    switch (request.command().getByte(request.command().readerIndex())) {
      case ReadFrames.BARRIER -> barrier(request, answer);
      case ReadFrames.READS -> read(request, answer);
      default -> others.request(request, answer);
    }
  }

  private void barrier(PeerRequest request, PeerService.Answer answer) {
    int[] slots = ReadFrames.open(request.command(), ReadFrames::decodeBarrier);
    if (slots == null || slots.length == 0) {
      answer.refuse(PeerStatus.TROUBLE, 0);
    } else {
      server.barrier(request, slots, this::later, outcome -> send(outcome, answer));
    }
  }

  private void read(PeerRequest request, PeerService.Answer answer) {
    ReadFrames.Reads reads = ReadFrames.open(request.command(), ReadFrames::decodeReads);
    if (reads == null) {
      answer.refuse(PeerStatus.TROUBLE, 0);
    } else if (hasRoom.getAsBoolean()) {
      server.read(request.table(), request.protocol(), reads, this::later, outcome -> send(outcome, answer));
    } else {
      // No results: the reads go to the writer, and this reader stays in use.
      answer.reply(Unpooled.EMPTY_BUFFER);
    }
  }

  private static void send(PeerOutcome outcome, PeerService.Answer answer) {
    if (outcome instanceof PeerOutcome.Answered(ByteBuf bytes)) {
      answer.reply(bytes);
    } else {
      answer.refuse(PeerStatus.NOT_LEADER, 0);
    }
  }

  private void later(Runnable work) {
    try {
      loop.execute(work);
    } catch (RejectedExecutionException stopping) {
      LOG.debug("dropping a replica read: the node is stopping");
    }
  }

  @Override
  public void batchEnd() {
    others.batchEnd();
  }

  @Override
  public void room() {
    others.room();
  }

  @Override
  public void closed() {
    others.closed();
  }
}
