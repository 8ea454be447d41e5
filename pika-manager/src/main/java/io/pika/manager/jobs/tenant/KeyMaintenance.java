package io.pika.manager.jobs.tenant;

import io.grpc.StatusRuntimeException;
import io.pika.core.encryption.KeyException;
import io.pika.core.meta.MetadataException;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.StoreKeyrings;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.manager.control.Term;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.jobs.backup.BackupNodes;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.request.Request;
import java.util.List;
import java.util.Set;

/** Turns encryption on, rewraps keyrings and updates their copies in the object store. */
public final class KeyMaintenance implements Workers.Work<String> {
  @Override
  public Set<String> due(Term term) {
    return mustEnable(term) || term.keyrings().pending() > 0 ? Set.of("keyrings") : Set.of();
  }

  private static boolean mustEnable(Term term) {
    ClusterConfig config = term.state().config();
    return config.keyEpoch() == 0 && config.featureLevel() >= FeatureLevel.SERVERLESS
        && !term.keyrings().masterKey().isEmpty();
  }

  @Override
  public void attempt(Term term, String item) throws InterruptedException {
    Keyrings keyrings = term.keyrings();
    try {
      if (mustEnable(term)) {
        // From now on there is always a keyring, against which a manager checks its master key.
        keyrings.ofTenant(Tenant.DEFAULT_ID);
        TaskContext.await(term.submit(new Request.KeysChanged()));
      }
      while (keyrings.pending() > 0) {
        List<Keyring> batch = keyrings.nextPending();
        announce(term);
        store(term, batch);
        keyrings.stored(batch);
      }
    } catch (StatusRuntimeException e) {
      keyrings.setError(NodeChannels.describe(e));
    } catch (KeyException | MetadataException | TaskFailure e) {
      keyrings.setError(String.valueOf(e.getMessage()));
    }
  }

  /** Raises the key epoch if a keyring has changed, which makes nodes fetch theirs again. */
  public static void announce(Term term) throws InterruptedException {
    if (term.keyrings().unannounced().getAndSet(false)) {
      try {
        TaskContext.await(term.submit(new Request.KeysChanged()));
      } catch (InterruptedException | RuntimeException e) {
        term.keyrings().unannounced().set(true);
        throw e;
      }
    }
  }

  /** For a tenant that is being deleted. Returns true once its keys are destroyed everywhere. */
  static boolean destroyKeys(Term term, int tenant) throws InterruptedException {
    boolean destroyed = term.keyrings().release(tenant);
    announce(term);
    return destroyed;
  }

  private static void store(Term term, List<Keyring> batch) throws InterruptedException {
    BackupNodes nodes = BackupNodes.forRequest(term);
    boolean mayHaveObjects = term.state().nodes().stream()
        .anyMatch(node -> node.has(NodeRole.STORAGE)
            || (node.has(NodeRole.DATA) && !term.reports().of(node.id()).isAlive()));
    if (mayHaveObjects || nodes.refusal().isEmpty()) {
      nodes
          .onAny(BackupOrder.newBuilder().setStoreKeyrings(StoreKeyrings.newBuilder().addAllKeyrings(batch)));
    }
  }
}
