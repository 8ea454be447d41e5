package io.pika.core.model;

import java.util.List;
import java.util.Optional;

/**
 * The part of the topology that belongs to no table or node.
 *
 * @param featureLevel the finalized {@link FeatureLevel}
 */
public record ClusterConfig(int featureLevel, List<WalGroup> walGroups) {
  public static final ClusterConfig CLASSIC = new ClusterConfig(FeatureLevel.CLASSIC, List.of());

  public ClusterConfig {
    walGroups = List.copyOf(walGroups);
  }

  public Optional<WalGroup> walGroup(int id) {
    return walGroups.stream().filter(group -> group.id() == id).findFirst();
  }
}
