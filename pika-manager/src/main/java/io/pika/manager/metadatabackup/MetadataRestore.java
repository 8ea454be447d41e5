package io.pika.manager.metadatabackup;

import io.grpc.Channel;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.Write;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.jobs.objects.ManagerObjects;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.metadata.export.TransferRefused;
import io.pika.manager.metadata.store.StateEntries;
import io.pika.manager.rpc.TopologyCollector;
import io.pika.manager.state.cluster.NodeRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gathers the nodes' topology and a backup, and combines them. It changes nothing on the nodes or in the object store. */
public final class MetadataRestore {
  private static final Duration RETRY = Duration.ofMillis(500);

  /** What to do if a node or the backup cannot be reached. */
  public enum Loss {
    REFUSE, ACCEPT
  }

  /**
   * What the operator has chosen.
   *
   * @param export used instead of the backup in the object store
   * @param timeout for the nodes, and again for the object store
   */
  public record Options(@Nullable List<Write.Put> export, MasterKeys masters, Duration timeout, Loss loss) {}

  private final Options options;
  private final NodeChannels channels;
  private final Consumer<String> progress;

  public MetadataRestore(Options options, NodeChannels channels, Consumer<String> progress) {
    this.options = options;
    this.channels = channels;
    this.progress = progress;
  }

  public StateEntries run(TopologyCollector collector) throws TransferRefused, InterruptedException {
    progress
        .accept("waiting up to " + options.timeout().toSeconds() + " s for the nodes to send their topology");
    TopologyCollector.Collected nodes = collector.await(options.timeout())
        .orElseThrow(() -> new TransferRefused("no node has connected: start the nodes, and check that their"
            + " setting manager names this machine and that they have the same cluster secret"));
    check(nodes);
    StateEntries metadata;
    long backupMs = 0;
    if (options.export() != null) {
      metadata = new StateEntries(options.export());
    } else {
      Optional<BackupSeries.Contents> backup = readBackup(nodes);
      backupMs = backup.map(BackupSeries.Contents::atMs).orElse(0L);
      metadata = new StateEntries(backup.stream().flatMap(each -> each.entries().entrySet().stream())
          .map(entry -> new Write.Put(entry.getKey(), entry.getValue())).toList());
      progress.accept(backup.isPresent()
          ? "read the backup of " + Instant.ofEpochMilli(backupMs).truncatedTo(ChronoUnit.SECONDS)
          : "warning: without a backup, tokens, accounts, recent usage and the audit log are lost");
    }
    if (backupMs == 0 && !options.masters().isEmpty()) {
      progress.accept("warning: keys that the metadata lacks are read from the object store and are not"
          + " rewrapped; keep their master keys in master-key-file");
    }
    new CatchUp(metadata, backupMs, nodes.topology(), nodes.offers(), System.currentTimeMillis()).run()
        .forEach(interrupted -> progress.accept("note: " + interrupted));
    return metadata;
  }

  private void check(TopologyCollector.Collected nodes) throws TransferRefused {
    if (!nodes.otherClusters().isEmpty()) {
      throw new TransferRefused(
          "nodes of several clusters have connected: " + nodes.offers().getFirst().clusterId()
              + ", " + String.join(", ", nodes.otherClusters())
              + "; stop those that do not belong to the lost one");
    }
    if (!nodes.missing().isEmpty()) {
      lose("no topology from "
          + nodes.missing().stream().map(NodeRecord::label).collect(Collectors.joining(", "))
          + ", which may know of later changes", "start these nodes");
    }
  }

  private Optional<BackupSeries.Contents> readBackup(TopologyCollector.Collected nodes)
      throws TransferRefused, InterruptedException {
    List<NodeInfo> servers = new ArrayList<>(nodes.topology().nodes());
    servers.removeIf(node -> !node.has(NodeRole.STORAGE));
    if (servers.isEmpty() || !Keyrings.Backup.isWritten(nodes.topology().config())) {
      return Optional.empty();
    }
    // A node offers its topology before its storage server listens.
    long deadline = System.nanoTime() + options.timeout().toNanos();
    for (int attempt = 0;; attempt++) {
      Channel server = channels.to(nodes.offers().getFirst().clusterId(),
          servers.get(attempt % servers.size()));
      try {
        return readNewest(new StorageObjects(() -> server));
      } catch (IOException e) {
        if (!StorageObjects.isUnavailable(e) || System.nanoTime() - deadline > 0) {
          lose("cannot read the metadata backup: " + e.getMessage(),
              "correct this, or give an export with --from");
          return Optional.empty();
        }
        Thread.sleep(RETRY);
      }
    }
  }

  /** For a cluster that writes a backup, so that a store without one is the wrong store or has lost it. */
  Optional<BackupSeries.Contents> readNewest(ManagerObjects objects) throws IOException, TransferRefused {
    Optional<BackupSeries.Contents> backup = BackupSeries.readNewest(objects, options.masters());
    if (backup.isEmpty()) {
      lose("the object store has no metadata backup",
          "check the storage servers' object-store, or give an export with --from");
    }
    return backup;
  }

  private void lose(String problem, String remedy) throws TransferRefused {
    if (options.loss() == Loss.REFUSE) {
      throw new TransferRefused(problem + "; " + remedy + ". To restore anyway, add --accept-loss");
    }
    progress.accept("warning: " + problem);
  }
}
