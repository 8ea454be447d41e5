package io.pika.tests.operations;

import static io.pika.tests.operations.DiskCluster.RAFT;
import static io.pika.tests.operations.DiskCluster.REPLICATED;
import static io.pika.tests.operations.DiskCluster.SHOP;
import static io.pika.tests.operations.DiskCluster.WAKING;

import io.pika.core.model.NodeRole;
import io.pika.testkit.disk.LoopDisk;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The faults of the soak, each with the tables that must accept writes while it lasts. */
enum OperatingFault {
  STALLED_WAL_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  FULL_WAL_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  NEARLY_FULL_WAL_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  STALLED_REPLICATED_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  STALLED_RAFT_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  FULL_RAFT_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  FULL_REPLICATED_LEADER(SHOP, WAKING, REPLICATED, RAFT),
  FULL_WAL_AND_DATA_NODES,
  STALLED_STORAGE(SHOP, WAKING, REPLICATED, RAFT),
  FULL_STORAGE(SHOP, WAKING, REPLICATED, RAFT),
  STALLED_WRITER(SHOP, WAKING, REPLICATED, RAFT),
  FULL_WRITER(SHOP, WAKING, REPLICATED, RAFT),
  STALLED_GATEWAY(SHOP, WAKING, REPLICATED, RAFT),
  FULL_GATEWAY(SHOP, WAKING, REPLICATED, RAFT),
  STALLED_MANAGER(SHOP, REPLICATED, RAFT),
  FULL_MANAGER(SHOP, REPLICATED, RAFT),
  STALLED_STORE(REPLICATED, RAFT),
  FULL_STORE(SHOP, REPLICATED, RAFT),
  UNMOUNTED_STORE(REPLICATED, RAFT),
  PAUSE_OF_EVERYTHING;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> available;

  OperatingFault(String... available) {
    this.available = List.of(available);
  }

  List<String> available() {
    return available;
  }

  /** The code of the alert that the fault must raise. A compute node is replaced instead. */
  Optional<String> alert() {
    return switch (this) {
      case STALLED_WRITER, FULL_WRITER, PAUSE_OF_EVERYTHING -> Optional.empty();
      case STALLED_MANAGER, FULL_MANAGER -> Optional.of("manager-disk-failing");
      case STALLED_STORE, FULL_STORE, UNMOUNTED_STORE -> Optional.of("object-store-failing");
      default -> Optional.of("node-trouble");
    };
  }

  LoopDisk.Fault inject(DiskCluster disks) throws IOException {
    ServerlessCluster cluster = disks.cluster();
    return switch (this) {
      case STALLED_WAL_LEADER -> disks.disk(disks.walLeader()).stall();
      case FULL_WAL_LEADER -> disks.disk(disks.walLeader()).fill();
      case NEARLY_FULL_WAL_LEADER -> disks.disk(disks.walLeader()).fillUpTo(200 << 20);
      case STALLED_REPLICATED_LEADER -> disks.disk(disks.leader(REPLICATED)).stall();
      case STALLED_RAFT_LEADER -> disks.disk(disks.leader(RAFT)).stall();
      case FULL_REPLICATED_LEADER -> disks.disk(disks.leader(REPLICATED)).fill();
      case FULL_RAFT_LEADER -> disks.disk(disks.leader(RAFT)).fill();
      case FULL_WAL_AND_DATA_NODES -> fillAll(cluster.nodes(NodeRole.WAL).stream().map(disks::disk).toList());
      case STALLED_STORAGE -> disks.disk(disks.storageOwner()).stall();
      case FULL_STORAGE -> disks.disk(disks.storageOwner()).fill();
      case STALLED_WRITER -> disks.disk(disks.leader(SHOP)).stall();
      case FULL_WRITER -> disks.disk(disks.leader(SHOP)).fill();
      case STALLED_GATEWAY -> disks.disk(cluster.gateway()).stall();
      case FULL_GATEWAY -> disks.disk(cluster.gateway()).fill();
      case STALLED_MANAGER -> disks.disk(cluster.processes().manager()).stall();
      case FULL_MANAGER -> disks.disk(cluster.processes().manager()).fill();
      case STALLED_STORE -> disks.storeDisk().stall();
      case FULL_STORE -> disks.storeDisk().fill();
      case UNMOUNTED_STORE -> disks.unmountStore();
      case PAUSE_OF_EVERYTHING -> pause(disks);
    };
  }

  private static LoopDisk.Fault fillAll(List<LoopDisk> disks) throws IOException {
    List<LoopDisk.Fault> faults = new ArrayList<>();
    for (LoopDisk disk : disks) {
      faults.add(disk.fill());
    }
    return () -> {
      for (LoopDisk.Fault fault : faults) {
        fault.close();
      }
    };
  }

  private static LoopDisk.Fault pause(DiskCluster disks) {
    List<JavaProcess> all = disks.members().stream().filter(Member::isAlive).map(Member::process).toList();
    all.parallelStream().forEach(JavaProcess::freeze);
    disks.minio().pause();
    return () -> {
      disks.minio().resume();
      all.parallelStream().forEach(JavaProcess::thaw);
    };
  }
}
