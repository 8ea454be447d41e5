package io.pika.node.compute.capacity;

import io.netty.buffer.ByteBuf;
import io.pika.node.gateway.readrouting.ReadFrames;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.RequestParser;
import io.pika.proxy.protocol.StreakFrame;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts what one table is asked to do. Any thread; a hot path. */
final class Workload {
  /** Rough costs. They only decide how the measured CPU time is divided between the tables of a process. */
  private static final long REQUEST_NANOS = 5_000;
  private static final long NANOS_PER_BYTE = 10;
  /** To tell reads from writes, so many requests of each sample are parsed, and then one in so many. */
  private static final int SAMPLING = 32;

  private final LongAdder estimatedNanos = new LongAdder();
  final LongAdder reads = new LongAdder();
  final LongAdder writes = new LongAdder();
  private final AtomicInteger parsed = new AtomicInteger();
  /** Guarded by this object, like the next field. */
  private int longCommands;
  private long countedUntilNanos;

  synchronized void longCommandStarted(long nowNanos) {
    countLongCommands(nowNanos);
    longCommands++;
  }

  synchronized void longCommandEnded(long nowNanos) {
    countLongCommands(nowNanos);
    longCommands--;
  }

  /** Includes the long commands that still run. Otherwise other tables would be charged for them. */
  synchronized long takeEstimatedNanos(long nowNanos) {
    countLongCommands(nowNanos);
    return estimatedNanos.sumThenReset();
  }

  private void countLongCommands(long nowNanos) {
    estimatedNanos.add(longCommands * Math.max(0, nowNanos - countedUntilNanos));
    countedUntilNanos = nowNanos;
  }

  void beginSample() {
    parsed.set(0);
  }

  void add(int readCount, int writeCount, int requestBytes) {
    estimatedNanos.add(REQUEST_NANOS + NANOS_PER_BYTE * requestBytes);
    reads.add(readCount);
    writes.add(writeCount);
  }

  /** Counts a forwarded command or batch, and leaves the buffer unchanged. */
  void add(ByteBuf frame) {
    estimatedNanos.add(REQUEST_NANOS + NANOS_PER_BYTE * frame.readableBytes());
    int weight = parsed.get() < SAMPLING ? 1 : SAMPLING;
    if (ThreadLocalRandom.current().nextInt(weight) == 0) {
      parsed.incrementAndGet();
      switch (frame.getByte(frame.readerIndex())) {
        case ReadFrames.BARRIER -> {
        }
        case ReadFrames.READS ->
          Optional.ofNullable(ReadFrames.open(frame.retainedSlice(), ReadFrames::decodeReads))
              .ifPresent(batch -> reads.add((long) weight * batch.reads().size()));
        default -> classify(StreakFrame.is(frame) ? StreakFrame.requests(frame) : frame.slice(), weight);
      }
    }
  }

  /** Whatever is not a plain read counts as a write, because it needs the writer. */
  private void classify(ByteBuf commands, int weight) {
    RequestParser parser = RequestParser.inPlace(RequestLimits.DEFAULT);
    try {
      for (Request request = parser.next(commands); request != null; request = parser.next(commands)) {
        Command command = request.command();
        (command != null && command.has(Flag.READS) ? reads : writes).add(weight);
        request.release();
      }
    } catch (ProtocolException _) {
      writes.add(weight);
    }
  }
}
