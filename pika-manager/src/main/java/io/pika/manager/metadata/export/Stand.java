package io.pika.manager.metadata.export;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Election;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.manager.metadata.store.Layout;
import java.time.Duration;

/**
 * The place of the leading manager, taken so that none works with the store meanwhile. Its name is empty, as that of nobody: managers
 * that stand by send no requests to it.
 */
final class Stand implements AutoCloseable {
  private static final Duration LEASE = Duration.ofSeconds(60);
  private static final long RENEWAL_NANOS = LEASE.toNanos() / 6;

  private final Lease lease;
  private final Compare guard;
  private long renewed;

  private Stand(Lease lease, Compare guard) {
    this.lease = lease;
    this.guard = guard;
    this.renewed = System.nanoTime();
  }

  static Stand take(MetadataStore store, String name) throws TransferRefused {
    Lease lease = store.grant(LEASE);
    try {
      return new Stand(lease, new Election(store, Layout.ELECTION)
          .campaign(lease, Bytes.EMPTY, leads -> {
            throw new Occupied(leads.utf8());
          }).guard());
    } catch (Occupied occupied) {
      lease.revoke();
      String leads = String.valueOf(occupied.getMessage());
      throw new TransferRefused((leads.isEmpty() ? "another ./pika meta" : "the manager at " + leads)
          + " is using " + name + ": stop all managers first; if one was killed, wait for election-lease");
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new TransferRefused("interrupted; nothing was changed");
    }
  }

  /** To be in every transaction. */
  Compare guard() {
    return guard;
  }

  /** To be called often. */
  void keep() {
    if (System.nanoTime() - renewed > RENEWAL_NANOS) {
      if (!lease.keepAlive()) {
        throw new MetadataException(MetadataException.Kind.LEASE_LOST,
            "the lease at the metadata store expired");
      }
      renewed = System.nanoTime();
    }
  }

  @Override
  public void close() {
    lease.revoke();
  }

  /** Leaves the campaign, which else waits. */
  private static final class Occupied extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Occupied(String leads) {
      super(leads);
    }
  }
}
