package io.pika.node.rehearsal;

import io.pika.node.compute.SampleReads;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The WAL of one activation of the sample table. It commits at once and keeps no records, and offers only a writer's calls. */
public final class SampleWal implements Wal {
  private final AtomicLong end = new AtomicLong();

  @Override
  public Fenced fence(Writer writer) {
    return new Fenced(extent(writer.table()), List.of(SampleReads.END), true);
  }

  @Override
  public Optional<Fenced> fenceIfReleased(Writer writer) {
    return Optional.of(fence(writer));
  }

  @Override
  public Extent append(Writer writer, ByteBuffer records) {
    end.addAndGet(records.remaining());
    return extent(writer.table());
  }

  @Override
  public void release(Writer writer) {
    // Every fence reports the previous writer as released.
  }

  @Override
  public Extent extent(int table) {
    long offset = end.get();
    return new Extent(table, offset, offset, Integer.MAX_VALUE);
  }

  @Override
  public List<Extent> backlog() {
    return List.of();
  }

  @Override
  public ByteBuffer read(int table, long offset) {
    throw new UnsupportedOperationException("the sample table has no readers");
  }

  @Override
  public void trim(int table, long offset) {
    throw new UnsupportedOperationException("the sample table is not uploaded");
  }

  @Override
  public void seed(int table, long offset, List<SlotEnd> ends) {
    throw new UnsupportedOperationException("the sample table has no branches");
  }
}
