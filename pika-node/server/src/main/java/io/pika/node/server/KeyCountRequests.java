package io.pika.node.server;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.node.gateway.KeyCountProbe;
import io.pika.node.server.spi.ServerParts;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.Router;

/** Asks a table's leaders for the counts that INFO shows. */
record KeyCountRequests(ServerParts parts, Router router) {
  /** Nodes at feature level 1 may not know the probes, so only keys are counted there. */
  void send(Table table, KeyCountProbe probe, ReplySink sink) {
    if (table.isServerless()) {
      probe.send(parts.upstream(), table, sink);
    } else if (parts.topology().config().featureLevel() >= FeatureLevel.SERVERLESS) {
      router.routeToAll(table, probe.request(), 2, sink);
    } else if (probe == KeyCountProbe.COUNTERS) {
      router.routeToAll(table, Request.of("DBSIZE"), 2, keys -> sink.reply(Reply.array(keys)));
    } else {
      sink.reply(Reply.NIL);
    }
  }
}
