package io.pika.manager.monitoring.status;

import io.pika.core.model.Serverless;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.TableBacklog;
import io.pika.core.rpc.TableUpload;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import java.util.Set;
import java.util.TreeSet;

/** A table's data that is in the WAL only. Servers report their largest backlogs, so a small one may read as zero. */
public record Backlog(long retainedWalBytes, TableUpload upload) {
  public static Backlog of(Term term, int table, Serverless serverless) {
    long retainedBytes = term.state().config().walGroup(serverless.walGroup()).stream()
        .flatMap(group -> Heartbeats.of(term, group).values().stream())
        .flatMap(status -> status.getTablesList().stream()).filter(backlog -> backlog.getTable() == table)
        .mapToLong(TableBacklog::getRetainedBytes).max().orElse(0);
    int storage = serverless.storage().node();
    if (term.serverless().status(storage).hasFailed()) {
      return new Backlog(retainedBytes, TableUpload.newBuilder().setLagBytes(retainedBytes)
          .setError("storage node " + storage + " does not report").build());
    }
    TableUpload upload = Heartbeats.of(term, storage).getStorage().getTablesList()
        .stream()
        .filter(each -> each.getTable() == table).findFirst().orElse(TableUpload.getDefaultInstance());
    return new Backlog(retainedBytes, upload);
  }

  /** Ids of the tables with a reported backlog or upload error. */
  public static Set<Integer> tables(Term term) {
    Set<Integer> tables = new TreeSet<>();
    for (NodeRecord node : term.state().nodes()) {
      HeartbeatRequest heartbeat = Heartbeats.of(term, node.id());
      heartbeat.getStorage().getTablesList().forEach(upload -> tables.add(upload.getTable()));
      heartbeat.getWalGroupsList()
          .forEach(group -> group.getTablesList().forEach(backlog -> tables.add(backlog.getTable())));
    }
    return tables;
  }
}
