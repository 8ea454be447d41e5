package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.pika.node.server.session.Session;
import io.pika.node.server.stats.Statistics;
import io.pika.node.server.stats.Traffic;

/** Counts a connection and its bytes for the table that it is on. A hot path. */
final class TrafficMeter extends ChannelDuplexHandler {
  private final Statistics statistics;
  private final Session session;
  private int table;
  private Traffic traffic;

  TrafficMeter(Statistics statistics, Session session) {
    this.statistics = statistics;
    this.session = session;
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
    if (table != session.table()) {
      traffic = enterTable();
    }
    return traffic;
  }

  private Traffic enterTable() {
    table = session.table();
    Traffic entered = statistics.of(table).traffic;
    entered.connected();
    return entered;
  }
}
