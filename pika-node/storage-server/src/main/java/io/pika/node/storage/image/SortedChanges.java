package io.pika.node.storage.image;

import io.pika.node.log.RecordView;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** An external merge sort of effects: add records in log order, then take their changes in key order. One thread. */
public final class SortedChanges implements AutoCloseable {
  private static final int MAX_RUN_CHANGES = 32_768;
  private static final int MAX_HEAP_BYTES = 512 << 10;
  private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0);

  private record Run(Change first, ByteBuffer rest) {}

  final ReplyBytes replies = new ReplyBytes();
  private final BlockStore blocks;
  private final List<Change> unsorted = new ArrayList<>();
  private final List<Spool> spools = new ArrayList<>();
  private final PriorityQueue<Run> runs = new PriorityQueue<>(Comparator.comparing(Run::first));
  private long sequence;
  private long unsortedBytes;
  private long runBytes;

  public SortedChanges(BlockStore blocks) {
    this.blocks = blocks;
  }

  /** Copies the effects of whole records. */
  public void add(ByteBuffer records) {
    while (records.hasRemaining()) {
      RecordView record = new RecordView(records);
      record.replay(new Collector(record.header().slot()));
    }
    writeRun();
  }

  private void writeRun() {
    unsorted.sort(null);
    Spool run = blocks.newSpool();
    spools.add(run);
    run.expect(unsortedBytes);
    Change newest = null;
    for (Change change : unsorted) {
      if (change.type() == Change.Type.DELETE_RANGE) {
        change.write(run);
      } else if (newest == null || newest.compareKey(change) != 0) {
        change.write(run);
        newest = change;
      }
    }
    unsorted.clear();
    unsortedBytes = 0;
    runBytes += run.size();
    if (runBytes > MAX_HEAP_BYTES) {
      run.offload();
    }
    enqueue(run.content());
  }

  private void enqueue(ByteBuffer run) {
    if (run.hasRemaining()) {
      runs.add(new Run(Change.read(run), run));
    }
  }

  boolean hasNext() {
    return !runs.isEmpty();
  }

  Change peek() {
    return runs.element().first();
  }

  /** The change stays valid until {@link #close}. */
  Change next() {
    Run run = runs.remove();
    enqueue(run.rest());
    return run.first();
  }

  @Override
  public void close() {
    spools.forEach(Spool::close);
  }

  private final class Collector implements RecordView.Effects {
    private final int slot;

    Collector(int slot) {
      this.slot = slot;
    }

    @Override
    public void put(ByteBuffer key, ByteBuffer value) {
      collect(Change.Type.PUT, key, value);
    }

    @Override
    public void delete(ByteBuffer key) {
      collect(Change.Type.DELETE, key, NO_VALUE);
    }

    @Override
    public void deleteRange(ByteBuffer from, ByteBuffer to) {
      collect(Change.Type.DELETE_RANGE, from, to);
    }

    private void collect(Change.Type type, ByteBuffer key, ByteBuffer value) {
      if (unsorted.size() == MAX_RUN_CHANGES) {
        writeRun();
      }
      replies.changed(slot, key, value);
      unsorted.add(new Change(slot, ++sequence, type, key, value));
      unsortedBytes += unsorted.getLast().encodedBytes();
    }
  }
}
