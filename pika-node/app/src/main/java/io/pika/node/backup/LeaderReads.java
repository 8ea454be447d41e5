package io.pika.node.backup;

import io.pika.core.model.Table;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.topology.Topology;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.log.LogException;
import io.pika.node.log.NodeLog;
import io.pika.node.storage.StorageException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Gives a read outside the command path the guarantees of a reply: it was made by the slot's leader and saw only committed records. */
record LeaderReads(Topology topology, Leadership leadership, Followers followers, NodeLog log) {
  /** The authority under which a read began. */
  record Ticket(SlotSet share, int slot, long epoch, long lease) {}

  Ticket begin(SlotSet share, int slot) throws StorageException {
    long lease = leadership.lease();
    Ticket ticket = new Ticket(share, slot, leadership.epoch(share.getTable(), slot), lease);
    checkLeader(ticket);
    return ticket;
  }

  /** Waits for the followers that {@code acks} requires, for at most {@code acks-timeout}. */
  void confirm(Ticket ticket, long logPosition) throws StorageException {
    int table = ticket.share.getTable();
    if (followers.mustHave(table, ticket.slot, logPosition)) {
      CompletableFuture<Boolean> committed = new CompletableFuture<>();
      followers.whenKept(table, ticket.slot, ticket.slot, logPosition,
          error -> committed.complete(error == null));
      if (!committed.completeOnTimeout(false, 1, TimeUnit.MINUTES).join()) {
        throw StorageException.unavailable("slot " + ticket.slot + " has too few in-sync followers");
      }
    }
    checkLeader(ticket);
  }

  /** Keeps the backup from being ahead of the table after a power loss. */
  void sync() throws StorageException {
    try {
      log.syncBehindWriters();
    } catch (LogException e) {
      throw StorageException.broken("the node log cannot be synced: " + e.getMessage());
    }
  }

  private void checkLeader(Ticket ticket) throws StorageException {
    Table table = topology.table(ticket.share.getTable());
    boolean leads = table != null && table.slots() == ticket.share.getSlotCount()
        && leadership.check(table.id(), ticket.slot, ticket.epoch) == Verdict.LEADS
        && (!leadership.needsLease(table.id(), ticket.slot) || leadership.holds(ticket.lease));
    if (!leads) {
      throw StorageException.unavailable("it does not lead slot " + ticket.slot + " now");
    }
  }
}
