package io.pika.manager.metadatabackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.manager.jobs.objects.MemoryObjects;
import io.pika.manager.metadata.store.Layout;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackupUploaderTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String KEYRING = Layout.KEYRING + "k";

  private final MemoryObjects objects = new MemoryObjects();
  private final MetadataStore store = EmbeddedMetadataStore.open(new FakeDisk(),
      EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime);
  private final MasterKeys masters = MasterKeys.parse("A".repeat(43) + "=");
  /** Changes that are not urgent are never uploaded by themselves. */
  private final BackupUploader uploader = new BackupUploader(store, Duration.ofDays(1));
  private final Thread worker = Thread.ofVirtual().unstarted(this::upload);

  BackupUploaderTest() throws IOException, KeyException {}

  @AfterEach
  void stop() throws InterruptedException {
    worker.interrupt();
    if (worker.isAlive()) {
      worker.join();
    }
    store.close();
  }

  @Test
  void newKeyIsUploadedAtOnceWithAllEarlierChangesInOneRequest() throws Exception {
    put("pika/1/table/1", "dropped later");
    worker.start();
    putAndAwait(KEYRING, "first");
    putAndAwait(KEYRING, "second");
    int before = objects.requests.get();

    for (int wake = 0; wake < 100; wake++) {
      put("pika/1/table/2", "epoch " + wake);
    }
    commit(new Write.Delete(Bytes.of("pika/1/table/1")));
    putAndAwait(KEYRING, "third");

    assertThat(objects.requests.get() - before).isOne();
    assertThat(backup(masters)).isEqualTo(Map.of("pika/1/table/2", "epoch 99", KEYRING, "third"));
  }

  @Test
  void deletedKeyringLeavesNoCopy() throws Exception {
    worker.start();
    putAndAwait(KEYRING, "wrapped key");
    List<String> withKey = List.copyOf(objects.objects.keySet());

    commit(new Write.Delete(Bytes.of(KEYRING)));
    putAndAwait(KEYRING + "2", "first");
    putAndAwait(KEYRING + "2", "second");

    assertThat(objects.objects.keySet()).doesNotContainAnyElementsOf(withKey);
    assertThat(backup(masters)).isEqualTo(Map.of(KEYRING + "2", "second"));
  }

  @Test
  void newKeyDoesNotWaitUntilALongSeriesIsDeleted() throws Exception {
    BackupSeries old = BackupSeries.begin(objects, masters, () -> true);
    for (int part = 0; part < 10 * BackupUploader.DELETES_PER_UPLOAD; part++) {
      old.commit(1);
    }
    Semaphore deletes = new Semaphore(0);
    objects.beforeDelete = deletes::acquireUninterruptibly;
    worker.start();
    await().until(deletes::hasQueuedThreads);

    try {
      put(KEYRING, "new");
      await().until(() -> {
        deletes.release();
        return uploader.await(Bytes.of(KEYRING), Duration.ZERO);
      });
      assertThat(objects.objects.keySet()).anyMatch(name -> name.startsWith("metadata/000000000001/"));
    } finally {
      deletes.release(1000);
    }
    await().until(() -> !uploader.masterKey().isEmpty());
    assertThat(objects.objects.keySet()).allMatch(name -> name.startsWith("metadata/000000000002/"));
  }

  @Test
  void failureAtAnyRequestLeavesAWholeBackup() throws Exception {
    write("old", 1);
    Map<String, String> old = backup(masters);
    int failures = 0;
    for (boolean done = false; !done;) {
      objects.failFrom = objects.requests.get() + failures;
      try {
        write("new".repeat(200_000), 3);
        done = true;
      } catch (IOException injected) {
        failures++;
      }
      objects.failFrom = Integer.MAX_VALUE;
      Map<String, String> found = backup(masters);
      assertThat(found.equals(old) || found.size() == 3).as("after %d requests", failures).isTrue();
    }
    assertThat(failures).isGreaterThan(5);
    assertThat(objects.objects).as("a header and three parts").hasSize(4);
  }

  @Test
  void outageIsReportedAndDelaysNoKey() throws Exception {
    objects.failFrom = 0;
    uploader.runSeries(new BackupUploader.Target(objects, masters, () -> true));
    put(KEYRING, "new");

    assertThat(uploader.error()).contains("unavailable");
    assertThat(uploader.await(Bytes.of(KEYRING), Duration.ofDays(1))).isFalse();
  }

  @Test
  void deposedManagerWritesNothing() {
    assertThatThrownBy(() -> BackupSeries.begin(objects, masters, () -> false))
        .isInstanceOf(IOException.class);
    assertThat(objects.objects).isEmpty();
  }

  @Test
  void wrongKeyAndDamageAreNamed() throws Exception {
    write("secret".repeat(100_000), 3);
    assertThatThrownBy(() -> backup(MasterKeys.NONE)).hasMessageContaining("missing master key");

    String part = "metadata/000000000001/part-00000001";
    objects.objects.computeIfPresent(part, (_, content) -> {
      content[content.length - 1] ^= 1;
      return content;
    });
    assertThatThrownBy(() -> backup(masters)).hasMessageContaining(part);
    objects.objects.remove(part);
    assertThatThrownBy(() -> backup(masters)).hasMessageContaining(part + " is missing");
  }

  /** Version 1, with the master key of this class. It must never be edited. */
  @Test
  void readsTheFixture() throws Exception {
    putFixture("header", """
        CAESfQokN2NhZTgwOTktZmNhMC00MzY3LWIyODQtN2Y2YTdiNGMyZjY2ElUNAQAAACIQNjY2ODdhYWRmODYyYmQ3Nyo8Dudg5qkE
        2KbqGpkMPluZMJ7QqqkqTSnDP3RduBpoHWzFEx5X0hbXq/Ci7BD0zSjOQ3di89CmVOoGHJM2
        """);
    putFixture("part-00000000", """
        AQF8roCZ/KBDZ7KEf2p7TC9mAAAAASjEz7DmDC6U0CZHP0kSnW3uWXpz0YswZVRrUt1nFXK+b2Sms1XYZ7qA7tiNY8zlZrOUc4tH
        aLTETOPQVcQMS5iwcy8cJFbgs6xtbZtuHhIxxqvUdaAdzjmfhhvYfg==
        """);
    putFixture("part-00000001", """
        AQF8roCZ/KBDZ7KEf2p7TC9mAAAAASjMcnLaesUpuSrRuHxKVa3DeeZClGqEcfbY+9GweMtZMIHjEgUFIqblzwh/Uuk5GV0YYpom
        C5WOi4PaNwSP3YCBtLwMBy0pAGcQBgOJPzKFnqi8+bOCQLVGdtXAE4QWr6I=
        """);

    assertThat(backup(masters)).isEqualTo(Map.of("pika/1/b", "2"));
  }

  private void putFixture(String name, String base64) {
    objects.objects.put("metadata/000000000001/" + name, Base64.getMimeDecoder().decode(base64));
  }

  private void write(String value, int keys) throws IOException {
    BackupSeries series = BackupSeries.begin(objects, masters, () -> true);
    for (int key = 0; key < keys; key++) {
      series.add(new Write.Put(Bytes.of("pika/1/" + key), Bytes.of(value)));
    }
    series.commit(1);
    for (String name : series.olderObjects()) {
      series.delete(name);
    }
  }

  private void upload() {
    try {
      while (!Thread.interrupted()) {
        uploader.runSeries(new BackupUploader.Target(objects, masters, () -> true));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void putAndAwait(String key, String value) throws InterruptedException {
    put(key, value);
    assertThat(uploader.await(Bytes.of(key), TIMEOUT)).isTrue();
  }

  private void put(String key, String value) {
    commit(new Write.Put(Bytes.of(key), Bytes.of(value)));
  }

  private void commit(Write write) {
    assertThat(store.commit(new Transaction(List.of(), List.of(write))).committed()).isTrue();
  }

  private Map<String, String> backup(MasterKeys keys) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    BackupSeries.readNewest(objects, keys).orElseThrow().entries()
        .forEach((key, value) -> texts.put(key.utf8(), value.utf8()));
    return texts;
  }
}
