package io.pika.core.model;

import java.util.List;
import java.util.Optional;

/**
 * The part of the topology that belongs to no table or node.
 *
 * @param featureLevel the finalized {@link FeatureLevel}
 * @param keyEpoch 0 while encryption is off; grows when nodes must fetch their keys again
 * @param objectStoreId names the marker that identifies the cluster's object store; empty until one is written
 */
public record ClusterConfig(int featureLevel, List<WalGroup> walGroups, long keyEpoch, Regions regions,
    String objectStoreId, RegionRole role) {
  public static final ClusterConfig CLASSIC = new ClusterConfig(FeatureLevel.CLASSIC, List.of());

  public ClusterConfig {
    walGroups = List.copyOf(walGroups);
  }

  public ClusterConfig(int featureLevel, List<WalGroup> walGroups) {
    this(featureLevel, walGroups, 0);
  }

  public ClusterConfig(int featureLevel, List<WalGroup> walGroups, long keyEpoch) {
    this(featureLevel, walGroups, keyEpoch, Regions.NONE);
  }

  public ClusterConfig(int featureLevel, List<WalGroup> walGroups, long keyEpoch, Regions regions) {
    this(featureLevel, walGroups, keyEpoch, regions, "");
  }

  public ClusterConfig(int featureLevel, List<WalGroup> walGroups, long keyEpoch, Regions regions,
      String objectStoreId) {
    this(featureLevel, walGroups, keyEpoch, regions, objectStoreId, RegionRole.NONE);
  }

  public ClusterConfig with(RegionRole changed) {
    return new ClusterConfig(featureLevel, walGroups, keyEpoch, regions, objectStoreId, changed);
  }

  public ClusterConfig withFeatureLevel(int level) {
    return new ClusterConfig(level, walGroups, keyEpoch, regions, objectStoreId, role);
  }

  public ClusterConfig withWalGroups(List<WalGroup> groups) {
    return new ClusterConfig(featureLevel, groups, keyEpoch, regions, objectStoreId, role);
  }

  public ClusterConfig withObjectStore(String id) {
    return new ClusterConfig(featureLevel, walGroups, keyEpoch, regions, id, role);
  }

  public ClusterConfig with(Regions changed) {
    return new ClusterConfig(featureLevel, walGroups, keyEpoch, changed, objectStoreId, role);
  }

  public ClusterConfig withNextKeyEpoch() {
    return new ClusterConfig(featureLevel, walGroups, keyEpoch + 1, regions, objectStoreId, role);
  }

  public Optional<WalGroup> walGroup(int id) {
    return walGroups.stream().filter(group -> group.id() == id).findFirst();
  }
}
