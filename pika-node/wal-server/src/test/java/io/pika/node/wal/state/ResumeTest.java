package io.pika.node.wal.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalResume;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalSlotEnd;
import io.pika.core.rpc.WalSnapshot;
import io.pika.node.log.position.Digest;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The survivor of a recovery has two records of table 7, from epoch 3. The lost members had fenced epoch 4. */
class ResumeTest {
  private static final Wal.Writer OLD = new Wal.Writer(7, 0, 0, 3, 99);
  private static final Wal.Writer UNSEEN = new Wal.Writer(7, 0, 0, 4, 98);
  private static final Wal.Writer NEW = new Wal.Writer(7, 0, 0, 5, 97);
  private static final ByteString FIRST = TestRecords.record(OLD, 0, 1, 10);
  private static final ByteString SECOND = TestRecords.record(OLD, 0, 2, 10);

  private final WalState state = new WalState(WalSnapshot.getDefaultInstance(), new MemoryRecords());

  @BeforeEach
  void recover() throws IOException {
    fence(OLD);
    append(OLD, FIRST.concat(SECOND));
    state.beginRecovery(new WalGroup.Recovery(1, 1, 10));
  }

  @Test
  void onlyNewTablesCanBeUsedBeforeTheirResume() throws IOException {
    assertThat(append(OLD, ByteString.EMPTY)).isEqualTo(Status.FENCED);
    assertThat(fence(NEW).getStatus()).isEqualTo(Status.UNAVAILABLE);
    assertThat(state.read(7, 0).getStatus()).isEqualTo(Status.UNAVAILABLE);
    assertThat(state.backlog()).isEmpty();
    assertThat(fence(new Wal.Writer(9, 0, 0, 2, 1)).getStatus()).as("unknown to the survivor")
        .isEqualTo(Status.UNAVAILABLE);
    assertThat(fence(new Wal.Writer(10, 0, 0, 2, 1)).getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void recordsThatContinueTheObjectStoreAreKeptAndEarlierWritersAreFenced() throws IOException {
    resume(stored(FIRST));

    assertThat((Object) state.read(7, FIRST.size()).getData()).isEqualTo(SECOND);
    assertThat(append(OLD, ByteString.EMPTY)).isEqualTo(Status.FENCED);
    assertThat(fence(UNSEEN).getStatus()).isEqualTo(Status.FENCED);
    assertThat(fence(NEW).getEndsList()).isEqualTo(stored(FIRST, SECOND).getEndsList());
    assertThat(fence(NEW).getReleased()).isFalse();
  }

  @Test
  void aLogThatIsBehindTheObjectStoreContinuesFromThere() throws IOException {
    WalSeed stored = stored(FIRST, SECOND, TestRecords.record(UNSEEN, 0, 3, 10));
    assertContinuesFrom(stored);

    ByteString next = TestRecords.record(NEW, 0, 4, 10);
    assertThat(append(NEW, next)).isEqualTo(Status.OK);
    resume(stored);
    assertThat((Object) state.read(7, stored.getOffset()).getData()).as("after a late repeat")
        .isEqualTo(next);
  }

  @Test
  void aLongerLogWithOtherRecordsIsDiscarded() throws IOException {
    assertContinuesFrom(stored(TestRecords.record(UNSEEN, 0, 1, 10)));
  }

  @Test
  void aLogWhoseRecordsEndElsewhereIsDiscarded() throws IOException {
    assertContinuesFrom(stored(TestRecords.record(UNSEEN, 0, 1, 3)));
  }

  private void assertContinuesFrom(WalSeed stored) throws IOException {
    resume(stored);
    WalReply fenced = fence(NEW);
    assertThat(fenced.getEndsList()).isEqualTo(stored.getEndsList());
    assertThat(fenced.getExtentsList()).containsExactly(
        WalExtent.newBuilder().setTable(7).setStart(stored.getOffset()).setEnd(stored.getOffset()).build());
  }

  private static WalSeed stored(ByteString... records) {
    Wal.SlotEnd end = new Wal.SlotEnd(0, 0, Digest.NONE);
    for (ByteString record : records) {
      end = TestRecords.after(end, record);
    }
    return WalSeed.newBuilder().setOffset(ByteString.copyFrom(List.of(records)).size())
        .addEnds(WalSlotEnd.newBuilder().setIndex(end.index()).setDigest(end.digest())).build();
  }

  private void resume(WalSeed stored) throws IOException {
    state.apply(WalCommand.newBuilder().setTable(7)
        .setResume(WalResume.newBuilder().setRecovery(1).setStored(stored).setFencedEpoch(UNSEEN.epoch()))
        .build());
  }

  private WalReply fence(Wal.Writer writer) throws IOException {
    return state.apply(TestRecords.command(writer).setFence(10).build());
  }

  private Status append(Wal.Writer writer, ByteString records) throws IOException {
    return state.apply(TestRecords.command(writer).setAppend(records).build()).getStatus();
  }
}
