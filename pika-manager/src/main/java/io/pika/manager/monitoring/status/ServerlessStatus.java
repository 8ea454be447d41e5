package io.pika.manager.monitoring.status;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.manager.control.Term;
import io.pika.manager.state.ServerlessIndex;
import io.pika.manager.state.cluster.NodeRecord;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * One snapshot of the serverless services. The REST API, alerts and metrics all read it, so they agree.
 *
 * @param tables the number of serverless tables in each phase that has any
 * @param wakeErrors by table id
 */
public record ServerlessStatus(Map<Phase, Integer> tables, SortedMap<Integer, String> wakeErrors,
    PoolStatus pool,
    List<WalGroupHealth> walGroups, List<StorageHealth> storage) {
  public static ServerlessStatus of(Term term) {
    ServerlessIndex index = term.state().serverless();
    List<WalGroupHealth> groups = term.state().config().walGroups().stream()
        .map(group -> WalGroupHealth.of(group, Heartbeats.of(term, group), index.countOfWalGroup(group.id())))
        .toList();
    List<StorageHealth> storage = term.state().nodes().stream().map(NodeRecord::info)
        .filter(node -> node.has(NodeRole.STORAGE)).map(node -> new StorageHealth(node,
            Heartbeats.of(term, node.id()).getStorage(), index.countOfStorage(node.id())))
        .toList();
    return new ServerlessStatus(index.countByPhase(), index.wakeErrors(), PoolStatus.of(term), groups,
        storage);
  }

  public int count(Phase phase) {
    return tables.getOrDefault(phase, 0);
  }
}
