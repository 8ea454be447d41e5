package io.pika.node.raft.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.RaftEpoch;
import io.pika.node.copy.CopySource;
import io.pika.node.log.LogCursor;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.store.transfer.ReplicaApplier;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The slots of raft tables in a leader's and a follower's real store; records and copies are carried by hand. */
final class RaftStoreTest {
  private static final long EPOCH = RaftEpoch.of(1, 1);
  private static final Slot SLOT = new Slot(1, 3);

  @TempDir Path directory;
  private Store leader;
  private Store follower;

  @BeforeEach
  void open() {
    leader = Store.open(directory.resolve("leader"), StoreOptions.DEFAULT, InstantSource.system());
    follower = Store.open(directory.resolve("follower"), StoreOptions.DEFAULT, InstantSource.system());
  }

  @AfterEach
  void crash() {
    leader.abandon();
    follower.abandon();
  }

  @Test
  void uncommittedEffectsWaitWhileOtherSlotsAreFlushed() throws Exception {
    RaftSlots slots = new RaftSlots(leader);
    Slot binlog = new Slot(2, 0);
    ByteBuffer first = put(SLOT, EPOCH, "a");
    put(binlog, 1, "a");
    leader.flush();
    assertThat(slots.storedIndex(SLOT)).isZero();
    assertThat(slots.storedIndex(binlog)).isOne();

    put(SLOT, EPOCH, "b");
    slots.markCommitted(first);
    assertThat(slots.persist(slots.committedIndexes(Stream.of(SLOT)))).isTrue();
    assertThat(keys(leader)).containsExactly("a", "b");
    leader.flush();
    crash();
    open();
    assertThat(keys(leader)).containsExactly("a");
  }

  @Test
  void rollbackDropsFrozenAndActiveMemtablesAndFreesThem() throws Exception {
    RaftSlots slots = new RaftSlots(leader);
    ByteBuffer committed = put(SLOT, EPOCH, "a");
    slots.markCommitted(committed);
    assertThat(slots.rollBack(SLOT, EPOCH)).isFalse();
    put(SLOT, EPOCH, "b");
    leader.flush();
    put(SLOT, EPOCH, "c");
    assertThat(slots.apply(Map.of(SLOT, List.of(committed)))).containsExactly(SLOT);
    assertThat(slots.rollBack(SLOT, RaftEpoch.of(2, 1))).isFalse();

    assertThat(slots.rollBack(SLOT, EPOCH)).isTrue();
    assertThat(slots.apply(Map.of(SLOT, List.of(committed)))).isEmpty();
    leader.flush();
    assertThat(keys(leader)).containsExactly("a");
    assertThat(slots.storedIndex(SLOT)).isOne();
    assertThat(leader.room().bytes()).isZero();
  }

  @Test
  void followerSkipsKnownRecordsAndRefusesAGap() throws Exception {
    RaftSlots slots = new RaftSlots(follower);
    ByteBuffer first = put(SLOT, EPOCH, "a");
    ByteBuffer second = put(SLOT, EPOCH, "b");

    assertThat(slots.apply(Map.of(SLOT, List.of(second)))).containsExactly(SLOT);
    assertThat(slots.apply(Map.of(SLOT, List.of(first)))).isEmpty();
    assertThat(slots.apply(Map.of(SLOT, List.of(first, second)))).isEmpty();
    assertThat(new ReplicaApplier(follower).position(SLOT).digest())
        .isEqualTo(new ReplicaApplier(leader).position(SLOT).digest());
    assertThat(slots.replace(SLOT, 2)).as("a copy that is not ahead").isNull();
  }

  @Test
  void copyHasOnlyCommittedDataAndIsFinishedAfterACrash() throws Exception {
    new RaftSlots(leader).markCommitted(put(SLOT, EPOCH, "a"));
    leader.flush();
    put(SLOT, EPOCH, "b");
    StagedCopy staged = new StagedCopy(directory);
    try (CopySource source = new CopySource(leader.images().takeStored(SLOT.table(), SLOT.slot()), 1)) {
      staged.write(StagedCopy.header(SLOT, source.summary()),
          _ -> StagedCopy.part(source.next(source.furthest()), source.given()));
    }
    assertThat(new RaftSlots(follower).replace(SLOT, 1)).isNotNull();
    crash();
    open();
    assertThat(new RaftSlots(follower).committedIndex(SLOT)).isEqualTo(RaftSlots.INCOMPLETE);

    staged.load(new RaftSlots(follower), _ -> true);
    assertThat(keys(follower)).containsExactly("a");
    assertThat(directory.resolve("slot-copy")).doesNotExist();
  }

  @Test
  void stagedCopyOfVersion1StaysReadable() throws Exception {
    Files.write(directory.resolve("slot-copy"), HexFormat.of()
        .parseHex("2c0801100118032081808080102801314bd42f6a7a17633b380142110100000001000000010000000000000001"
            + "290a1500000000020000000a01610100000000000000000015efbc93361801200c29a38cdd68d9d66fda"
            + "150a01011552d016a01801200c29a38cdd68d9d66fda"));
    new StagedCopy(directory).load(new RaftSlots(follower), _ -> true);
    assertThat(keys(follower)).containsExactly("a");
  }

  /** Returns the record. */
  private ByteBuffer put(Slot slot, long epoch, String key) throws Exception {
    leader.locks().lockTable(slot.table());
    try (LogCursor cursor = new LogCursor(leader.log(), leader.log().endPosition())) {
      Batch batch = leader.batch();
      batch.begin(slot.table(), slot.slot(), epoch).put(Bytes.of(key).array(), Entry.string(new byte[1], 0));
      batch.end();
      batch.commit();
      ByteBuffer frame = Objects.requireNonNull(cursor.next());
      return ByteBuffer.allocate(frame.remaining()).put(frame).flip();
    } finally {
      leader.locks().unlockTable(slot.table());
    }
  }

  private static List<String> keys(Store store) {
    store.locks().lockTable(SLOT.table());
    try {
      return Stream.of("a", "b", "c")
          .filter(key -> store.batch().slot(SLOT.table(), SLOT.slot()).find(Bytes.of(key).array()) != null)
          .toList();
    } finally {
      store.locks().unlockTable(SLOT.table());
    }
  }
}
