package io.pika.core.topology;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Regions;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.ClusterConfigEntry;
import io.pika.core.rpc.NodeProfileEntry;
import io.pika.core.rpc.RegionsEntry;
import io.pika.core.rpc.ServerlessEntry;
import io.pika.core.rpc.TablePhase;
import io.pika.core.settings.HostPort;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts the topology fields of feature level 2 to and from protobuf. Unknown values throw IllegalArgumentException. */
public final class ServerlessCodec {
  private ServerlessCodec() {}

  public static NodeProfileEntry encode(NodeProfile profile) {
    return NodeProfileEntry.newBuilder().setName(profile.name())
        .addAllRoles(profile.roles().stream().map(NodeRole::word).toList())
        .setServicePort(profile.servicePort()).setRaftPort(profile.raftPort()).setRevision(profile.revision())
        .setHost(profile.host()).setShared(profile.shared()).build();
  }

  public static NodeProfile decode(NodeProfileEntry entry) {
    if (entry.getRolesCount() == 0) {
      return NodeProfile.CLASSIC;
    }
    Set<NodeRole> roles = entry.getRolesList().stream()
        .map(word -> NodeRole.of(word).orElseThrow(() -> unknown("node role " + word)))
        .collect(Collectors.toSet());
    return new NodeProfile(entry.getName(), roles, entry.getServicePort(), entry.getRaftPort(),
        entry.getRevision(), entry.getHost(), entry.getShared());
  }

  public static ClusterConfigEntry encode(ClusterConfig config) {
    ClusterConfigEntry.Builder entry = ClusterConfigEntry.newBuilder().setFeatureLevel(config.featureLevel())
        .setKeyEpoch(config.keyEpoch()).setRegions(encode(config.regions()))
        .setObjectStoreId(config.objectStoreId());
    if (!config.role().equals(RegionRole.NONE)) {
      entry.setRegionRole(config.role().kind().word()).setRegionSource(config.role().source())
          .setRegionRoleSinceMs(config.role().sinceMs());
    }
    config.walGroups().forEach(group -> entry.addWalGroupsBuilder().setId(group.id())
        .addAllFounders(group.founders()).addAllMembers(group.members())
        .setRecovery(group.recovery().number())
        .setSurvivor(group.recovery().survivor()).setFirstNewTable(group.recovery().firstNewTable()));
    return entry.build();
  }

  public static ClusterConfig decode(ClusterConfigEntry entry) {
    return new ClusterConfig(entry.getFeatureLevel(), entry.getWalGroupsList().stream()
        .map(group -> new WalGroup(group.getId(), group.getFoundersList(), group.getMembersList(),
            new WalGroup.Recovery(group.getRecovery(), group.getSurvivor(), group.getFirstNewTable())))
        .toList(),
        entry.getKeyEpoch(), decode(entry.getRegions()), entry.getObjectStoreId(),
        new RegionRole(RegionRole.Kind.of(entry.getRegionRole()), entry.getRegionSource(),
            entry.getRegionRoleSinceMs()));
  }

  private static RegionsEntry encode(Regions regions) {
    RegionsEntry.Builder entry = RegionsEntry.newBuilder().setLocal(regions.local())
        .putAllHomes(regions.homes());
    regions.remotes().forEach(
        (name, remote) -> entry.putRemotes(name, RegionsEntry.Remote.newBuilder().setTls(remote.tls())
            .addAllGateways(remote.gateways().stream().map(HostPort::toString).toList()).build()));
    return entry.build();
  }

  private static Regions decode(RegionsEntry entry) {
    Map<String, Regions.Remote> remotes = new TreeMap<>();
    entry.getRemotesMap().forEach((name, remote) -> remotes.put(name, new Regions.Remote(
        remote.getGatewaysList().stream().map(HostPort::parse).toList(), remote.getTls())));
    return new Regions(entry.getLocal(), remotes, entry.getHomesMap());
  }

  public static ServerlessEntry encode(Serverless table) {
    Serverless.Activation activation = table.activation();
    ServerlessEntry.Builder entry = ServerlessEntry.newBuilder();
    if (!table.layout().equals(ComputeLayout.EMPTY)) {
      entry.setLayout(LayoutCodec.encode(table.layout()));
    }
    if (!table.scaling().equals(Scaling.DEFAULT)) {
      entry.setScaling(LayoutCodec.encode(table.scaling()));
    }
    return entry.setWalGroup(table.walGroup()).setStorageNode(table.storage().node())
        .setStorageGeneration(table.storage().generation()).setObjectPrefix(table.storage().prefix())
        .setSuspendAfterMs(table.suspendAfterMs()).setPhase(encode(activation.phase()))
        .setError(activation.error()).setKeys(activation.keys()).setRetentionMs(table.retentionMs())
        .setHistoryFromMs(table.historyFromMs())
        .setNextExpiryMs(activation.nextExpiryMs())
        .setIdleWaits(ByteString.copyFrom(activation.idleWaits().array())).build();
  }

  public static Serverless decode(ServerlessEntry entry) {
    return new Serverless(entry.getWalGroup(),
        new Serverless.Storage(entry.getStorageNode(), entry.getStorageGeneration(), entry.getObjectPrefix()),
        entry.getSuspendAfterMs(), new Serverless.Activation(decode(entry.getPhase()), entry.getError(),
            entry.getKeys(), Bytes.of(entry.getIdleWaits().toByteArray()), entry.getNextExpiryMs()),
        entry.hasRetentionMs() ? entry.getRetentionMs() : Serverless.DEFAULT_RETENTION_MS,
        entry.hasLayout() ? LayoutCodec.decode(entry.getLayout()) : ComputeLayout.EMPTY,
        entry.hasScaling() ? LayoutCodec.decode(entry.getScaling()) : Scaling.DEFAULT,
        entry.getHistoryFromMs());
  }

  private static TablePhase encode(Serverless.Phase phase) {
    return switch (phase) {
      case SUSPENDED -> TablePhase.PHASE_SUSPENDED;
      case WAKING -> TablePhase.PHASE_WAKING;
      case ACTIVE -> TablePhase.PHASE_ACTIVE;
      case SUSPENDING -> TablePhase.PHASE_SUSPENDING;
    };
  }

  private static Serverless.Phase decode(TablePhase phase) {
    return switch (phase) {
      case PHASE_SUSPENDED -> Serverless.Phase.SUSPENDED;
      case PHASE_WAKING -> Serverless.Phase.WAKING;
      case PHASE_ACTIVE -> Serverless.Phase.ACTIVE;
      case PHASE_SUSPENDING -> Serverless.Phase.SUSPENDING;
      case PHASE_UNSPECIFIED, UNRECOGNIZED -> throw unknown("table phase " + phase);
    };
  }

  private static IllegalArgumentException unknown(String what) {
    return new IllegalArgumentException(what + " is from a newer version");
  }
}
