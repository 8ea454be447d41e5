package io.pika.node.wal.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalSnapshot;
import io.pika.node.log.position.Digest;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Writers fence overlapping slots, append, abandon uploads and release, while any earlier command may arrive again and the state is
 * reloaded from snapshots. A model with one fence per slot predicts every reply and the log's content.
 */
class WalStatePropertyTest {
  private static final int TABLE = 7;
  private static final int SLOTS = 3;

  @Test
  void theLogHoldsExactlyWhatUnfencedWritersAppended() throws IOException {
    long first = Long.getLong("pika.seed", 1);
    for (long seed = first; seed < first + 100; seed++) {
      try {
        new Run(seed).play();
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError("-Dpika.seed=" + seed, failure);
      }
    }
  }

  private static final class Run {
    private final Random random;
    private final MemoryRecords store = new MemoryRecords();
    private final List<WalCommand> sent = new ArrayList<>();
    private final List<Wal.Writer> writers = new ArrayList<>();
    private final NavigableMap<Integer, Wal.Writer> owners = new TreeMap<>();
    private final Set<Wal.Writer> released = new HashSet<>();
    private final NavigableMap<Integer, Wal.SlotEnd> ends = new TreeMap<>();
    private WalState state = new WalState(WalSnapshot.getDefaultInstance(), store);
    private ByteString log = ByteString.EMPTY;
    private int start;
    private long epoch = 1;

    Run(long seed) {
      random = new Random(seed);
    }

    void play() throws IOException {
      fence();
      for (int step = 0; step < 100; step++) {
        Wal.Writer writer = writers.get(Math.max(0, writers.size() - 1 - random.nextInt(2)));
        switch (random.nextInt(12)) {
          case 0, 1 -> fence();
          case 2 -> release(writer);
          case 3, 4 -> {
            start = log.size();
            send(WalCommand.newBuilder().setTable(TABLE).setTrim(start));
          }
          default -> append(writer);
        }
        disturb();
      }
      assertThat(log.size()).isPositive();
    }

    private void fence() throws IOException {
      int from = random.nextInt(SLOTS);
      epoch += random.nextInt(4) == 0 ? 0 : 1;
      Wal.Writer writer = new Wal.Writer(TABLE, from, random.nextInt(from, SLOTS), epoch, random.nextLong());
      List<Wal.Writer> previous = List.copyOf(slotsOf(writer, owners));
      WalReply reply = send(TestRecords.command(writer).setFence(0));
      if (previous.stream().anyMatch(other -> other.epoch() >= epoch)) {
        assertThat(reply.getStatus()).isEqualTo(Status.FENCED);
        return;
      }
      assertThat(reply.getStatus()).isEqualTo(Status.OK);
      assertThat(reply.getReleased()).isEqualTo(released.containsAll(previous));
      assertThat(reply.getEndsList().stream()
          .map(end -> new Wal.SlotEnd(end.getSlot(), end.getIndex(), end.getDigest())))
          .containsExactlyElementsOf(slotsOf(writer, ends));
      writers.add(writer);
      IntStream.rangeClosed(from, writer.toSlot()).forEach(slot -> owners.put(slot, writer));
    }

    private void release(Wal.Writer writer) throws IOException {
      assertThat(send(TestRecords.command(writer).setRelease(true)).getStatus())
          .isEqualTo(owns(writer) ? Status.OK : Status.FENCED);
      if (owns(writer)) {
        released.add(writer);
      }
    }

    private void append(Wal.Writer writer) throws IOException {
      Map<Integer, Wal.SlotEnd> after = new TreeMap<>(ends);
      ByteString records = ByteString.EMPTY;
      for (int count = random.nextInt(4); count > 0; count--) {
        int slot = random.nextInt(writer.fromSlot(), writer.toSlot() + 1);
        Wal.SlotEnd end = after.getOrDefault(slot, new Wal.SlotEnd(slot, 0, Digest.NONE));
        ByteString record = TestRecords.record(writer, slot, end.index() + 1, random.nextInt(20));
        after.put(slot, TestRecords.after(end, record));
        records = records.concat(record);
      }
      Status status = Status.RESTART_UPLOAD;
      while (status == Status.RESTART_UPLOAD) {
        status = records.isEmpty() || random.nextBoolean()
            ? send(TestRecords.command(writer).setAppend(records)).getStatus()
            : upload(writer, records);
      }
      assertThat(status).isEqualTo(owns(writer) && !released.contains(writer) ? Status.OK : Status.FENCED);
      if (status == Status.OK) {
        log = log.concat(records);
        ends.putAll(after);
      }
    }

    private Status upload(Wal.Writer writer, ByteString records) throws IOException {
      WalFragment.Builder fragment = WalFragment.newBuilder().setUpload(random.nextLong() | 1)
          .setTotalBytes(records.size()).setConcurrent(random.nextBoolean());
      for (int at = 0; at < records.size(); at += fragment.getData().size()) {
        disturb();
        if (random.nextInt(20) == 0) {
          return Status.RESTART_UPLOAD;
        }
        fragment.setOffset(at)
            .setData(records.substring(at, Math.min(records.size(), at + random.nextInt(1, 80))));
        Status status = send(TestRecords.command(writer).setFragment(fragment)).getStatus();
        if (status != Status.OK) {
          // Delivered late, it could complete the append behind the model's back.
          sent.removeLast();
          return status;
        }
      }
      return Status.OK;
    }

    private WalReply send(WalCommand.Builder builder) throws IOException {
      WalCommand command = WalFormat
          .decodeEntry(WalFormat.encodeEntry(WalEntry.newBuilder().addCommands(builder).build()))
          .getCommands(0);
      assertThat(WalState.isWellFormed(command)).isTrue();
      sent.add(command);
      WalReply reply = state.apply(command);
      if (random.nextBoolean()) {
        state = new WalState(WalFormat.decodeSnapshot(WalFormat.encodeSnapshot(Snapshots.of(state).build())),
            store);
      } else if (random.nextBoolean()) {
        var _ = state.takeChanges();
      }
      assertThat(state.apply(command)).as("the reply to a retry").isEqualTo(reply);
      return reply;
    }

    /** Delivers a late duplicate, which must leave the log as it is. */
    private void disturb() throws IOException {
      state.apply(sent.get(sent.size() - 1 - random.nextInt(Math.min(sent.size(), 30))));
      assertThat((Object) state.read(TABLE, start).getData()).isEqualTo(log.substring(start));
      assertThat(state.read(TABLE, start - 1L).getStatus()).isEqualTo(Status.TRIMMED);
      assertThat(state.backlog()).hasSize(start < log.size() ? 1 : 0);
    }

    private boolean owns(Wal.Writer writer) {
      return slotsOf(writer, owners).stream().allMatch(writer::equals);
    }

    private static <T> Collection<T> slotsOf(Wal.Writer writer, NavigableMap<Integer, T> bySlot) {
      return bySlot.subMap(writer.fromSlot(), true, writer.toSlot(), true).values();
    }
  }
}
