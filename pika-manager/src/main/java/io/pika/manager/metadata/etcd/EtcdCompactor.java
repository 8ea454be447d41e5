package io.pika.manager.metadata.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts etcd's history, as the Kubernetes API server does. By default etcd keeps every revision until its quota is full. A compaction
 * applies to all keys, so it needs the operator's consent if etcd has other users. Several managers may run it at once.
 */
public final class EtcdCompactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdCompactor.class);
  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  /** Three hours, which is longer than an hourly compaction by etcd itself keeps a revision. */
  static final int ROUNDS_UNTIL_WARNING = 36;
  /** As the start of a range it is the first key, and as the end it means no end. */
  private static final ByteSequence NUL = ByteSequence.from(new byte[]{0});

  /** When the manager compacts. */
  public enum Mode {
    /** Only while all keys in etcd are this cluster's. */
    AUTO, ALWAYS, NEVER
  }

  /** What a round did. */
  enum Outcome {
    NOTHING, COMPACTED, NOBODY_COMPACTS
  }

  private final Client client;
  private final KeyRange own;
  private final Mode mode;
  private final Thread thread = Thread.ofVirtual().name("etcd-compactor").unstarted(this::run);
  /** The revision of the previous round; 0 before the first. */
  private long previous;
  /** A revision that somebody else should compact, and for how many rounds it has been waiting. */
  private long watched;
  private int watchedRounds;

  /** Takes over the client, which must have no namespace. */
  EtcdCompactor(Client client, String prefix, Mode mode) {
    this.client = client;
    this.own = KeyRange.prefix(Bytes.of(prefix));
    this.mode = mode;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(INTERVAL);
        try {
          if (round() == Outcome.NOBODY_COMPACTS) {
            LOG.warn("nobody compacts etcd's history, so etcd will reach its quota; start it with"
                + " --auto-compaction-retention=1h, or set etcd-compaction to always");
          }
        } catch (ExecutionException | TimeoutException | RuntimeException trouble) {
          LOG.warn("cannot compact etcd's history: {}", trouble.toString());
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** Keeps the revisions since the previous round, for running scans and watches. */
  Outcome round() throws ExecutionException, TimeoutException, InterruptedException {
    long older = previous;
    long current = await(client.getKVClient().get(EtcdMetadataStore.bytes(own.from()))).getHeader()
        .getRevision();
    previous = current;
    // After a restore of etcd, the revisions may have gone back.
    if (older == 0 || older > current) {
      watched = current;
      watchedRounds = 0;
      return Outcome.NOTHING;
    }
    if (mode == Mode.ALWAYS || (mode == Mode.AUTO && !isShared())) {
      return unlessCompacted(client.getKVClient().compact(older)) ? Outcome.COMPACTED : Outcome.NOTHING;
    }
    if (++watchedRounds < ROUNDS_UNTIL_WARNING) {
      return Outcome.NOTHING;
    }
    boolean kept = watched < current && unlessCompacted(client.getKVClient()
        .get(EtcdMetadataStore.bytes(own.from()), GetOption.builder().withRevision(watched).build()));
    watched = current;
    watchedRounds = 0;
    return kept ? Outcome.NOBODY_COMPACTS : Outcome.NOTHING;
  }

  private boolean isShared() throws ExecutionException, TimeoutException, InterruptedException {
    try {
      return hasKeys(NUL, EtcdMetadataStore.bytes(own.from()))
          || hasKeys(EtcdMetadataStore.bytes(own.to()), NUL);
    } catch (ExecutionException failure) {
      // A user that is confined to its prefix cannot rule out others.
      if (String.valueOf(failure.getMessage()).contains("permission denied")) {
        return true;
      }
      throw failure;
    }
  }

  private boolean hasKeys(ByteSequence from, ByteSequence to)
      throws ExecutionException, TimeoutException, InterruptedException {
    return await(
        client.getKVClient().get(from, GetOption.builder().withRange(to).withCountOnly(true).build()))
        .getCount() > 0;
  }

  /** False if the call's revision has been compacted already. */
  private static boolean unlessCompacted(CompletableFuture<?> call)
      throws ExecutionException, TimeoutException, InterruptedException {
    try {
      await(call);
      return true;
    } catch (ExecutionException failure) {
      if (String.valueOf(failure.getMessage()).contains(EtcdMetadataStore.COMPACTED)) {
        return false;
      }
      throw failure;
    }
  }

  private static <T> T await(CompletableFuture<T> call)
      throws ExecutionException, TimeoutException, InterruptedException {
    try {
      return call.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      call.cancel(true);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    client.close();
  }
}
