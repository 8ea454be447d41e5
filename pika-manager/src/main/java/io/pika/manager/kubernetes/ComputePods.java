package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplate;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.pika.core.grpc.ComputeTicket;
import io.pika.manager.control.provision.Provisioner;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates compute pods from the chart's PodTemplate, each with a ticket in a Secret of its own. */
final class ComputePods implements PodPool.Actions {
  static final String REVISION = "pika.io/revision";
  private static final Logger LOG = LoggerFactory.getLogger(ComputePods.class);

  private final Release release;
  private final String clusterSecret;

  ComputePods(Release release, String clusterSecret) {
    this.release = release;
    this.clusterSecret = clusterSecret;
  }

  @Override
  public Pod create(Provisioner.Pool pool) {
    PodTemplate template = release.client().resources(PodTemplate.class).withName(release.nameOf("compute"))
        .get();
    if (template == null) {
      throw new KubernetesClientException("there is no PodTemplate " + release.nameOf("compute"));
    }
    String name = release.nameOf("compute") + "-" + UUID.randomUUID().toString().substring(24);
    // A restarted container would keep the last tenant's volumes, and its ticket would be spent.
    Pod pod = new PodBuilder().withNewMetadataLike(template.getTemplate().getMetadata()).withName(name)
        .addToLabels(release.labelsOf("compute")).addToAnnotations(REVISION, pool.revision())
        .withOwnerReferences(ownedBy(template)).endMetadata()
        .withNewSpecLike(template.getTemplate().getSpec()).withRestartPolicy("Never").endSpec().build();
    pod.getSpec().getVolumes().stream()
        .filter(volume -> volume.getName().equals("ticket") && volume.getSecret() != null)
        .forEach(volume -> volume.getSecret().setSecretName(name));
    Container node = pod.getSpec().getContainers().getFirst();
    if (!pool.revision().isEmpty()) {
      node.getArgs().add("--set=revision=" + pool.revision());
    }
    if (!pool.artifact().isEmpty()) {
      node.setImage(pool.artifact());
    }
    Pod created = release.client().pods().resource(pod).create();
    LOG.info("created pod {} with image {}", name, node.getImage());
    return created;
  }

  /** The Secret is immutable: the kubelet would pass a renewed ticket to a process that has already used one. */
  @Override
  public void ensureTicket(Pod pod) {
    Secret secret = new SecretBuilder().withNewMetadata().withName(PodStates.name(pod))
        .withLabels(release.labelsOf("compute")).withOwnerReferences(ownedBy(pod)).endMetadata()
        .withImmutable()
        .addToStringData("ticket", ComputeTicket.issue(clusterSecret, System.currentTimeMillis())).build();
    try {
      release.client().secrets().resource(secret).create();
    } catch (KubernetesClientException failure) {
      if (failure.getCode() != 409) {
        throw failure;
      }
    }
  }

  @Override
  public void delete(Pod pod) {
    // A grace period of 0 would remove the object before the kubelet has stopped the process.
    release.client().pods().withName(PodStates.name(pod)).withGracePeriod(1).delete();
  }

  private static OwnerReference ownedBy(HasMetadata owner) {
    return new OwnerReferenceBuilder().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
        .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid()).withController()
        .build();
  }
}
