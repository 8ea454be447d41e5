package io.pika.node.history;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.topology.Topology;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.routing.RouteErrors;

/** The log behind a database number. A restore in place, a swap and a recovery of the WAL group each put another one there. */
record LogId(int table, int database, String prefix, int recovery) {
  static LogId of(Topology topology, Table table) {
    return new LogId(table.id(), table.database(), requireNonNull(table.serverless()).storage().prefix(),
        WalGroup.Recovery.of(topology.config(), table).number());
  }

  /** Throws a {@link RefusalException} if the log was replaced or dropped. */
  Table current(Topology topology) {
    Table found = topology.table(table);
    if (found == null || found.state() == TableState.DROPPING) {
      throw new RefusalException(RouteErrors.DROPPED);
    }
    if (!equals(of(topology, found))) {
      throw ChangeCursors.ofAnotherLog();
    }
    return found;
  }
}
