package io.pika.manager.state.request;

import io.pika.manager.state.cluster.Webhook;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Regions;
import io.pika.manager.state.cluster.Rollout;

/** Changes to the {@link Rollout}, the {@link Regions}, webhooks and the object store's identity. All are idempotent. */
public sealed interface DeploymentRequest extends Request {
  record AddRevision(Rollout.Revision revision) implements DeploymentRequest {}

  record RemoveRevision(String name) implements DeploymentRequest {}

  record RollOut(Rollout.Rule rule) implements DeploymentRequest {}

  record RollBack(String revision) implements DeploymentRequest {}

  record NameRegion(String name) implements DeploymentRequest {}

  record PutRegion(String name, Regions.Remote remote) implements DeploymentRequest {}

  record RemoveRegion(String name) implements DeploymentRequest {}

  /** An empty region removes the entry. */
  record SetHomeRegion(String pattern, String region) implements DeploymentRequest {}

  /** The cluster's first marker has been written. Changes nothing if one is recorded. */
  record RecordObjectStore(String id) implements DeploymentRequest {}

  /** An existing webhook keeps its secret. */
  record PutWebhook(Webhook webhook) implements DeploymentRequest {}

  record RemoveWebhook(String name) implements DeploymentRequest {}

  record SetRegionRole(RegionRole role) implements DeploymentRequest {}

  /** An operator replaces the store by the one that has this marker. */
  record AcceptObjectStore(String id) implements DeploymentRequest {}
}
