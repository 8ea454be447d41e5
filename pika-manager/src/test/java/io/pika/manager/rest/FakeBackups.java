package io.pika.manager.rest;

import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.NodeOrders;
import io.pika.manager.control.Term;
import java.util.Map;

/** A node's backup catalog in memory, on its control stream. Every operation succeeds at once. */
final class FakeBackups implements NodeOrders.Line {
  private final Map<String, Commit> catalog;
  private final Term term;
  private final int node;

  FakeBackups(Term term, int node, Map<String, Commit> catalog) {
    this.term = term;
    this.node = node;
    this.catalog = catalog;
  }

  @Override
  public void send(Order order) {
    term.answered(node, 1,
        OrderAnswer.newBuilder().setId(order.getId()).setBackup(run(order.getBackup())).build());
  }

  private BackupAnswer.Builder run(BackupOrder order) {
    BackupAnswer.Builder answer = BackupAnswer.newBuilder().setState(BackupAnswer.State.DONE)
        .setManifest("manifest");
    if (order.hasCommit()) {
      catalog.put(order.getBackup(), order.getCommit());
    } else if (order.hasDelete()) {
      catalog.remove(order.getBackup());
    }
    catalog.values().stream()
        .filter(each -> order.hasList() || each.getBackup().getId().equals(order.getBackup()))
        .forEach(each -> answer.addBackups(each.getBackup()).setTableDescriptor(each.getTableDescriptor()));
    return answer;
  }

  @Override
  public void end() {
    catalog.clear();
  }
}
