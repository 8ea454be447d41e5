package io.pika.node.server.stats;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.function.IntSupplier;

/** Counts a connection and its bytes for the table that it is on. A hot path. */
public final class TrafficMeter extends ChannelDuplexHandler {
  private final Statistics statistics;
  private final IntSupplier sessionTable;
  private int table;
  private Traffic traffic;

  public TrafficMeter(Statistics statistics, IntSupplier sessionTable) {
    this.statistics = statistics;
    this.sessionTable = sessionTable;
    this.traffic = enterTable();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    traffic().read(((ByteBuf) message).readableBytes());
    context.fireChannelRead(message);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Netty returns the caller's own promise.
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    traffic().wrote(((ByteBuf) message).readableBytes());
    context.write(message, promise);
  }

  private Traffic traffic() {
    if (table != sessionTable.getAsInt()) {
      traffic = enterTable();
    }
    return traffic;
  }

  private Traffic enterTable() {
    table = sessionTable.getAsInt();
    Traffic entered = statistics.of(table).traffic;
    entered.connected();
    return entered;
  }
}
