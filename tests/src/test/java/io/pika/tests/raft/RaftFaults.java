package io.pika.tests.raft;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ClusterNetwork;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Injects one fault at a time into the groups of a table, and repairs it. */
public final class RaftFaults {
  public enum Kind {
    KILL_LEADER, KILL_MAJORITY, PAUSE_LEADER, PAUSE_FOLLOWER, CUT_OFF_LEADER, DEAFEN_LEADER, CUT_ONE_LINK,
    TRANSFER, MOVE, MOVE_AND_KILL, MOVE_AND_CUT_OFF, CHANGE_REPLICAS, LOSE_RAFT_LOG
  }

  private final RaftCluster cluster;
  private final ClusterNetwork network;
  private final String table;
  private final Random random;

  public RaftFaults(RaftCluster cluster, String table, Random random) {
    this.cluster = cluster;
    this.network = cluster.processes.network();
    this.table = table;
    this.random = random;
  }

  public void inject(Kind kind) throws IOException {
    int slot = random.nextInt(cluster.processes.table(table).get("slots").asInt());
    List<Member> replicas = cluster.replicas(table, slot);
    Member leader = replicas.getFirst();
    Member follower = any(replicas.subList(1, replicas.size()));
    switch (kind) {
      case KILL_LEADER -> kill(List.of(leader));
      case KILL_MAJORITY -> kill(List.of(leader, follower));
      case PAUSE_LEADER -> pause(leader);
      case PAUSE_FOLLOWER -> pause(follower);
      case CUT_OFF_LEADER -> partition(() -> network.cutOff(leader));
      case DEAFEN_LEADER -> partition(() -> network.deafen(leader));
      case CUT_ONE_LINK -> partition(() -> network.separate(leader, follower));
      case TRANSFER -> transfer(slot, leader, follower);
      case MOVE -> move(slot, replicas, () -> {});
      case MOVE_AND_KILL -> move(slot, replicas, () -> kill(List.of(any(cluster.processes.nodes()))));
      case MOVE_AND_CUT_OFF -> move(slot, replicas, () -> partition(() -> network.cutOff(any(replicas))));
      case CHANGE_REPLICAS -> Stream.of(5, 3).forEach(count -> cluster
          .finish(cluster.api().put("/tables/" + table + "/replication", Map.of("replicas", count))));
      case LOSE_RAFT_LOG -> {
        follower.kill();
        RaftCluster.raftDirectories(follower).forEach(TestCluster::delete);
        follower.start();
      }
    }
    cluster.awaitHealthy();
  }

  private void transfer(int slot, Member leader, Member follower) {
    AdminApi.Answer job = cluster.move(table, Integer.toString(slot), leader, follower);
    // An election may have come first.
    if (!job.body().toString().contains("nothing_to_move")) {
      cluster.finish(job);
    }
  }

  private void move(int slot, List<Member> replicas, Runnable meanwhile) {
    AdminApi.Answer job = cluster.move(table, Integer.toString(slot), any(replicas),
        any(cluster.others(replicas)));
    Pause.millis(random.nextInt(1500));
    meanwhile.run();
    cluster.finish(job);
  }

  private void kill(List<Member> victims) {
    victims.forEach(Member::kill);
    Pause.millis(random.nextInt(1000));
    cluster.processes.startAll();
  }

  private void pause(Member victim) {
    victim.process().freeze();
    letItLast();
    victim.process().thaw();
  }

  private void partition(Runnable cut) {
    cut.run();
    letItLast();
    network.heal();
  }

  /** Sometimes shorter than an election, sometimes longer. */
  private void letItLast() {
    Pause.millis(random.nextInt(400, 2500));
  }

  private Member any(List<Member> members) {
    return members.get(random.nextInt(members.size()));
  }
}
