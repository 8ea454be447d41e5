package io.pika.node.server;

import io.pika.node.server.connection.BlockingDispatcher;
import io.pika.node.server.local.LocalBlockedRequests;
import io.pika.node.server.local.SlotJobs;
import io.pika.node.server.local.ThreadPools;
import io.pika.node.server.spi.ServerParts;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.blocking.CrossSlotWaits;
import io.pika.proxy.routing.Router;
import io.pika.proxy.routing.Waits;

/** Wires up the commands that wait, in one slot or in several. */
final class BlockingCommands {
  private BlockingCommands() {}

  static BlockingDispatcher dispatcher(ServerParts parts, SlotJobs jobs, ThreadPools pools, Router router,
      Activator activator) {
    Waits waits = new Waits(parts.self(), parts.topology(), new LocalBlockedRequests(parts.engine(), jobs),
        pools.late, parts.upstream(), parts.timer(), ServerLimits.routerOptions(parts.settings()),
        router.stats(), parts.random().nextLong(), activator);
    return new BlockingDispatcher(waits,
        new CrossSlotWaits(parts.topology(), waits::begin, router::coordinate,
            parts.transport().group().next()),
        parts.nanoTime());
  }
}
