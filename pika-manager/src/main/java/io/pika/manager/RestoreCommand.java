package io.pika.manager;

import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.settings.Settings;
import io.pika.core.tls.ClusterTls;
import io.pika.manager.control.NodeReports;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.metadata.export.MetadataFile;
import io.pika.manager.metadata.export.MetadataTransfer;
import io.pika.manager.metadata.export.TransferRefused;
import io.pika.manager.metadata.store.StateEntries;
import io.pika.manager.metadatabackup.MetadataRestore;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.rpc.RpcServer;
import io.pika.manager.rpc.TopologyCollector;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Decider;
import io.pika.manager.state.text.Plural;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wires {@code ./pika meta restore}.
 *
 * @param export null: use the backup in the object store
 */
record RestoreCommand(@Nullable Path export, Duration timeout, MetadataRestore.Loss loss) {
  /** Returns the text for the operator. After a failure, managers refuse the store instead of founding a new cluster in it. */
  String run(Settings settings, MetadataTransfer.Place target, Consumer<String> progress)
      throws IOException, TransferRefused, UnsafeSettings, KeyException, InterruptedException {
    MetadataRestore.Options options = new MetadataRestore.Options(
        export == null ? null : MetadataFile.read(export),
        MasterKeys.read(settings.get(ManagerSettings.MASTER_KEY_FILE)), timeout, loss);
    String secret = Exposure.secret(settings);
    ClusterTls tls = Exposure.cluster(settings);
    Duration lease = settings.get(ManagerSettings.NODE_LEASE);
    RpcServer.Options listener = new RpcServer.Options(
        new InetSocketAddress(Exposure.address(settings), settings.get(ManagerSettings.RPC_PORT)),
        Exposure.identity(settings), tls, secret, settings.get(ManagerSettings.HEARTBEAT),
        new NodeReports.Silence(lease, lease, lease));
    MetadataTransfer.reserve(target);
    StateEntries metadata;
    try (TopologyCollector collector = new TopologyCollector(listener);
        NodeChannels channels = new NodeChannels(secret, tls == null ? null : tls.rpcClient(null))) {
      metadata = new MetadataRestore(options, channels, progress).run(collector);
    }
    Path directory = settings.get(ManagerSettings.DIR);
    addAdminToken(metadata, directory);
    MetadataTransfer.fill(target, metadata.entries());
    return "restored cluster " + metadata.state().cluster().clusterId() + " with "
        + Plural.of(metadata.state().tables().size(), "table") + " into " + target.name()
        + "\na new admin token is in " + directory.resolve(AdminToken.FILE);
  }

  /** The only copy of the old one may have been on the lost disk. */
  private static void addAdminToken(StateEntries metadata, Path directory) throws IOException {
    String token = Tokens.random(new SecureRandom());
    switch (Decider.decide(metadata.state(),
        new Request.CreateToken("admin", Role.ADMIN, Tokens.hash(token), 0),
        System.currentTimeMillis())) {
      case Decision.Accepted accepted -> accepted.changes().forEach(metadata::apply);
      case Decision.Rejected rejected ->
        throw new IOException("cannot create an admin token: " + rejected.refusal().message());
    }
    AdminToken.write(DirectoryDisk.at(directory), token);
  }
}
