package io.pika.manager.metadata.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.Client;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Election;
import io.pika.core.meta.Election.Leadership;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataException.Kind;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.WatchEvent;
import io.pika.core.meta.WatchListener;
import io.pika.core.meta.Write;
import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.FaultProxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a manager sees of an etcd that restarts, hangs, or is reached no more. */
final class EtcdTroubleTest {
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final Duration ENOUGH = Duration.ofSeconds(60);
  private static final KeyRange ALL = KeyRange.prefix(Bytes.of("t/"));

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private EtcdCluster etcd;
  private FaultProxy link;
  /** Through the link. */
  private MetadataStore far;
  private MetadataStore near;

  @BeforeEach
  void start() throws Exception {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    etcd = EtcdCluster.start(directory, 1);
    link = FaultProxy.to(etcd.members().getFirst().port());
    far = open("http://127.0.0.1:" + link.port());
    near = open(etcd.endpoints());
    await().atMost(ENOUGH).ignoreExceptions().until(() -> far.get(Bytes.of("t/a")).isEmpty());
    await().atMost(ENOUGH).ignoreExceptions().until(() -> near.get(Bytes.of("t/a")).isEmpty());
  }

  @AfterEach
  void stop() throws Exception {
    if (etcd != null) {
      far.close();
      near.close();
      link.close();
      etcd.close();
    }
  }

  private static MetadataStore open(String endpoint) throws Exception {
    return EtcdMetadataStore.open(new EtcdOptions(List.of(endpoint), "/pika/", null, null, DEADLINE));
  }

  private static void put(MetadataStore store, String key, String value) {
    store.commit(new Transaction(List.of(), List.of(new Write.Put(Bytes.of(key), Bytes.of(value)))));
  }

  /** The leader is cut off in the middle of a write, and the write arrives when another one leads. */
  @Test
  void aWriteThatArrivesAfterTheLeaseIsOverChangesNothing() throws Exception {
    Leadership deposed = new Election(far, "t/election").campaign(far.grant(Duration.ofSeconds(2)),
        Bytes.of("one"));
    link.hold();
    Transaction write = new Transaction(List.of(deposed.guard()),
        List.of(new Write.Put(Bytes.of("t/state"), Bytes.of("by one"))));
    assertThatExceptionOfType(MetadataException.class).isThrownBy(() -> far.commit(write))
        .matches(failure -> failure.kind() == Kind.OUTCOME_UNKNOWN);
    new Election(near, "t/election").campaign(near.grant(ENOUGH), Bytes.of("two"));
    link.release();
    await().atMost(ENOUGH).ignoreExceptions().until(() -> !far.commit(write).committed());
    assertThat(near.get(Bytes.of("t/state"))).isEmpty();
  }

  @Test
  void aWatchGoesOnAfterARestartAndMissesNothing() {
    Seen seen = new Seen();
    near.watch(ALL, near.range(ALL, 1).revision() + 1, seen);
    put(near, "t/a", "1");
    await().atMost(ENOUGH).until(() -> seen.keys.size() == 1);
    etcd.members().getFirst().kill();
    etcd.members().getFirst().start();
    await().atMost(ENOUGH).ignoreExceptions().until(() -> {
      put(near, "t/b", "2");
      return true;
    });
    await().atMost(ENOUGH).until(() -> seen.keys.contains("t/b"));
    assertThat(seen.failures).isEmpty();
  }

  @Test
  void aWatchThatWasAwayDuringACompactionSaysSo() throws Exception {
    Seen seen = new Seen();
    far.watch(ALL, far.range(ALL, 1).revision() + 1, seen);
    put(near, "t/a", "1");
    await().atMost(ENOUGH).until(() -> seen.keys.size() == 1);
    link.close();
    put(near, "t/b", "2");
    put(near, "t/c", "3");
    try (Client client = Client.builder().endpoints(etcd.endpoints()).build()) {
      client.getKVClient().compact(near.range(ALL, 1).revision()).get(10, TimeUnit.SECONDS);
    }
    link = FaultProxy.between(new InetSocketAddress("127.0.0.1", link.port()),
        etcd.members().getFirst().port());
    await().atMost(ENOUGH).until(() -> !seen.failures.isEmpty());
    assertThat(seen.failures).extracting(MetadataException::kind).containsExactly(Kind.COMPACTED);
    assertThat(seen.keys).containsExactly("t/a");
  }

  @Test
  void anEtcdThatHangsIsSaidSoInTimeAndServesAgainLater() {
    put(near, "t/a", "1");
    etcd.members().getFirst().freeze();
    long begun = System.nanoTime();
    assertThatExceptionOfType(MetadataException.class).isThrownBy(() -> near.get(Bytes.of("t/a")))
        .matches(failure -> failure.kind() == Kind.UNAVAILABLE);
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(DEADLINE.multipliedBy(10));
    etcd.members().getFirst().thaw();
    await().atMost(ENOUGH).ignoreExceptions().until(() -> near.get(Bytes.of("t/a")).isPresent());
  }

  /** Concurrent writes all pass etcd's first quota check, and cross the quota while they are applied. */
  @Test
  void aWriteAtTheQuotaIsRefusedOnlyIfItWasNotStored() throws Exception {
    etcd.members().getFirst().kill();
    etcd.members().getFirst().start("--quota-backend-bytes=500000", "--backend-batch-limit=1");
    try (
        MetadataStore store = EtcdMetadataStore
            .open(new EtcdOptions(List.of(etcd.endpoints()), "/pika/", null, null, ENOUGH));
        ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
      await().atMost(ENOUGH).ignoreExceptions().until(() -> store.get(Bytes.of("t/a")).isEmpty());
      List<Future<Integer>> counts = IntStream.range(0, 32)
          .mapToObj(writer -> writers.submit(() -> putUntilRefused(store, "t/" + writer + "/"))).toList();
      int committed = 0;
      for (Future<Integer> count : counts) {
        committed += count.get();
      }
      assertThat(store.range(ALL, 10_000).entries().size()).isPositive().isEqualTo(committed);
    }
  }

  private static int putUntilRefused(MetadataStore store, String prefix) {
    for (int count = 0;; count++) {
      try {
        put(store, prefix + count, "v".repeat(2_000));
      } catch (MetadataException refused) {
        assertThat(refused.kind()).isEqualTo(Kind.UNAVAILABLE);
        return count;
      }
    }
  }

  private static final class Seen implements WatchListener {
    private final List<String> keys = new CopyOnWriteArrayList<>();
    private final List<MetadataException> failures = new CopyOnWriteArrayList<>();

    @Override
    public void changed(long revision, List<WatchEvent> events) {
      events.forEach(event -> keys.add(event.key().utf8()));
    }

    @Override
    public void failed(MetadataException failure) {
      failures.add(failure);
    }
  }
}
