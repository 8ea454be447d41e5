package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.EncryptingWal;
import io.pika.node.encryption.ManagerKeys;
import io.pika.node.log.LogRecord;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.position.Digest;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.keys.KeyObjects;
import io.pika.node.storage.keys.StorageKeys;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records go from a model through {@link EncryptingWal} to a storage server. */
class EncryptedTableTest {
  private static final Wal.Writer WRITER = new Wal.Writer(1, 0, ModelTable.SLOTS - 1, 1, 1);

  @TempDir Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  /** Its own WAL stands for the compute node's log. */
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final FakeKeyService manager = new FakeKeyService(
      List.of(model.table(TableState.READY, Serverless.Phase.ACTIVE, 1, 1)));
  private final ManagerKeys computeKeys = manager.newNode();
  private long shipped;

  @Test
  void everyRecordBoundaryIsReadableAcrossEnablingRotationsAndFolds() throws Exception {
    Random random = new Random(1);
    for (int round = 0; round < 8; round++) {
      wal.readBytes = 1 + random.nextInt(9000);
      Map<Long, Map<Integer, NavigableMap<Bytes, Bytes>>> states = new TreeMap<>();
      for (int records = 1 + random.nextInt(6); records > 0; records--) {
        states.put(wal.extent(1).end() + model.extent().end() - shipped, model.copyOfSlots());
        model.write(random.nextInt(2), new LogRecord.Put(bytes("k" + random.nextInt(9)),
            noise(round, random.nextInt(1 << random.nextInt(18)))));
      }
      model.write(0);
      ship();
      for (var state : states.entrySet()) {
        assertContents(state.getKey(), state.getValue());
      }
      if (round % 2 == 0) {
        server().settle();
        manager.rotate();
      }
      assertHasTheModel();
    }
  }

  @Test
  void appendsOfEveryLengthAroundASegmentBoundaryAndBeyondTheHeapLimitSurvive() throws Exception {
    manager.rotate();
    for (int length = 3990; length < 4030; length++) {
      model.put("k" + length, length);
      ship();
    }
    model.put("small", 1);
    model.put("large", 5 << 20);
    model.put("last", 1);
    ship();
    assertHasTheModel();
    server().settle();
    assertHasTheModel();
  }

  @Test
  void aRepeatedAppendHasTheSameBytesDespiteAKeyChange() throws Exception {
    Wal encrypting = new EncryptingWal(wal, computeKeys, directory);
    for (int round = 0; round < 2; round++) {
      model.put("k", 10);
      ByteBuffer records = unshipped();
      wal.unavailable = true;
      assertThatThrownBy(() -> encrypting.append(WRITER, records)).hasMessage("no quorum");
      manager.rotate();
      wal.unavailable = false;
      encrypting.append(WRITER, records);
      assertThat(wal.appends.removeLast()).isEqualTo(wal.appends.getLast());
    }
    assertHasTheModel();
  }

  @Test
  void withoutAManagerCachedKeysWorkAndOtherNodesWriteNothing() throws Exception {
    manager.rotate();
    model.put("a", 10);
    ship();
    ManualServer warm = server();
    warm.settle();
    manager.rotate();
    manager.down = true;
    model.put("b", 10);
    ship();
    warm.settle();
    assertThat(wal.extent(1).retainedBytes()).isZero();

    model.put("c", 10);
    Wal cold = new EncryptingWal(wal, manager.newNode(), directory);
    ByteBuffer records = unshipped();
    assertThatThrownBy(() -> cold.append(WRITER, records)).hasMessageContaining("key is unavailable");
    assertThat(wal.appends).hasSize(2);
    manager.down = false;
    cold.append(WRITER, records);
    assertHasTheModel();
  }

  @Test
  void noObjectIsWrittenBeforeItsKey() throws Exception {
    manager.rotate();
    model.put("a", 10);
    ship();
    store.before = (method, key) -> {
      if (key.endsWith(".key")) {
        FakeObjectStore.refuse(method, key);
      }
    };
    assertThatThrownBy(server()::settle).hasMessageContaining("store is down");
    assertThat(store.objects).isEmpty();
  }

  @Test
  void aLateWriterBringsBackNeitherAnOldWrappingNorADestroyedKey() throws Exception {
    manager.rotate();
    Keyring stale = manager.keyring.build();
    KeyObjects keys = new KeyObjects(store);
    keys.store(stale);
    manager.keyring.getKeysBuilder(0).setGeneration(2);
    keys.store(manager.keyring.build());
    keys.store(stale);
    assertThat(store.objects.keySet()).singleElement().asString().endsWith("02.key");

    manager.rotate();
    store.before = (method, key) -> {
      if (method.equals("PUT") && key.endsWith(".key")) {
        assertThatCode(() -> keys.store(stale.toBuilder().setDestroyed(true).build()))
            .doesNotThrowAnyException();
      }
    };
    assertThat(keys.store(manager.keyring.build())).isFalse();
    assertThat(store.objects.keySet()).singleElement().asString().endsWith("/destroyed");
  }

  @Test
  void aChangeToAnyByteOfAnAppendIsDetected() throws Exception {
    manager.rotate();
    model.put("a", 10);
    model.put("b", 10);
    ship();
    byte[] append = wal.appends.getFirst().toByteArray();
    for (int at = 0; at < append.length; at++) {
      byte[] changed = append.clone();
      changed[at] ^= (byte) 0x81;
      wal.loseEverything();
      wal.commit(1, ByteBuffer.wrap(changed));
      assertThatThrownBy(server()::settle, "byte %d", at).isInstanceOf(StorageException.class);
    }
    assertThat(store.objects).isEmpty();
  }

  @Test
  void aChangedTruncatedOrMovedBlockIsDetectedDespiteAValidChecksum() throws Exception {
    manager.rotate();
    BlockStore blocks = server().blocks.forTable(1);
    blocks.putManifest("original", Manifest.newBuilder().setTableName("shop").build());
    byte[] original = requireNonNull(store.objects.get("original"));
    assertThat(blocks.readManifest("original").getTableName()).isEqualTo("shop");

    store.objects.put("moved", original);
    assertThatThrownBy(() -> blocks.readManifest("moved"))
        .hasMessage("object moved is damaged: it fails authentication");
    for (int at = 0; at < original.length - Integer.BYTES; at++) {
      byte[] changed = original.clone();
      changed[at] ^= 4;
      for (byte[] forged : List.of(changed, Arrays.copyOf(original, at + Integer.BYTES))) {
        CRC32C crc = new CRC32C();
        crc.update(forged, 0, forged.length - Integer.BYTES);
        store.objects.put("original",
            ByteBuffer.wrap(forged).putInt(forged.length - Integer.BYTES, (int) crc.getValue()).array());
        assertThatThrownBy(() -> blocks.readManifest("original"), "byte %d", at)
            .hasMessageStartingWith("object original");
      }
    }
  }

  /** The fixture has a pack, a delta and a manifest of format version 3, and every append. It must never be regenerated. */
  @Test
  void theStoredFormatsStayReadable() throws Exception {
    manager.rotate();
    model.write(0, new LogRecord.Put(bytes("a"), bytes("1")), new LogRecord.Put(bytes("b"), bytes("2")));

    for (int i = 0; i < 8; i++) {
      model.put("folded" + i, 1);
    }
    model.write(3, new LogRecord.Put(bytes("c"), bytes("3")));
    model.write(0, new LogRecord.Delete(bytes("a")));

    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream("encrypted-v1.txt"))) {
      for (String line : new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().toList()) {
        String[] fields = line.split(" ", -1);
        byte[] content = Base64.getDecoder().decode(fields[1]);
        if (fields[0].equals("append")) {
          wal.append(WRITER, ByteBuffer.wrap(content));
        } else {
          store.objects.put(fields[0], content);
        }
      }
    }
    wal.trim(1, wal.extent(1).end() - wal.appends.getLast().size());
    assertHasTheModel();
  }

  private ByteBuffer unshipped() throws WalException {
    model.wal().readBytes = 16 << 20;
    ByteBuffer records = model.wal().read(1, shipped);
    shipped += records.remaining();
    return records;
  }

  private void ship() throws WalException {
    new EncryptingWal(wal, computeKeys, directory).append(WRITER, unshipped());
  }

  private ManualServer server() {
    return new ManualServer(directory, store, new ModelTable(1, wal), 1,
        new StorageKeys(manager.newNode(), store));
  }

  /** Also checks that the slot digests are those that WAL servers compute from the bytes they received. */
  private void assertHasTheModel() throws StorageException {
    assertContents(wal.extent(1).end(), model.copyOfSlots());
    Map<Integer, Long> digests = new TreeMap<>();
    for (ByteBuffer in = ByteString.copyFrom(wal.appends).asReadOnlyByteBuffer(); in.hasRemaining();) {
      RecordHeader header = RecordHeader.peek(in);
      digests.put(header.slot(),
          Digest.after(digests.getOrDefault(header.slot(), Digest.NONE), header.checksum(in)));
      in.position(in.position() + header.bytes());
    }
    try (TableReader reader = server().newReader(new TailBudget(0))) {
      assertThat(reader.checkpoints(wal.extent(1).end())).isEqualTo(model.checkpoints().stream()
          .map(slot -> slot.toBuilder().setDigest(requireNonNull(digests.get(slot.getSlot()))).build())
          .toList());
    }
  }

  /** Without a tail budget, each long value is read again from the middle of its append. */
  private void assertContents(long offset, Map<Integer, NavigableMap<Bytes, Bytes>> expected)
      throws StorageException {
    try (TableReader reader = server().newReader(new TailBudget(0))) {
      for (var slot : expected.entrySet()) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        CollectedRows
            .scan(reader, new TableReads.At(slot.getKey(), offset),
                CollectedRows.allKeys(TableReads.Direction.FORWARD), TableReads.Limits.NONE)
            .forEach(row -> found.put(row.key(), row.value()));
        assertThat(found.equals(slot.getValue())).as("slot %d at offset %d", slot.getKey(), offset).isTrue();
      }
    }
  }
}
