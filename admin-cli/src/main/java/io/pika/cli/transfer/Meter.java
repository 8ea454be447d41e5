package io.pika.cli.transfer;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** How far the reading is, for whoever shows it. Safe for all threads. */
public final class Meter {
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong totalBytes = new AtomicLong();
  private final AtomicLong lagBytes = new AtomicLong(-1);
  private final AtomicLong expiryChecks = new AtomicLong();
  private final List<Meter> parts = new CopyOnWriteArrayList<>();
  private volatile boolean copyFinished;

  /** A meter for one shard, whose figures are included in this one's. */
  public Meter addPart() {
    Meter part = new Meter();
    parts.add(part);
    return part;
  }

  /** Of the source, from its start. */
  public long bytes() {
    return bytes.get() + parts.stream().mapToLong(Meter::bytes).sum();
  }

  public void bytes(long read) {
    bytes.set(read);
  }

  /** 0: not known. */
  public long totalBytes() {
    return totalBytes.get() + parts.stream().mapToLong(Meter::totalBytes).sum();
  }

  public void totalBytes(long total) {
    totalBytes.set(total);
  }

  /** How far the table is behind a source that goes on; negative: it is not followed. */
  public long lagBytes() {
    return parts.stream().mapToLong(Meter::lagBytes).filter(lag -> lag >= 0).reduce(Long::sum)
        .orElse(lagBytes.get());
  }

  public void lagBytes(long lag) {
    lagBytes.set(lag);
  }

  /** Keys that the final passes over the table have visited. */
  public long expiryChecks() {
    return expiryChecks.get() + parts.stream().mapToLong(Meter::expiryChecks).sum();
  }

  public void addExpiryChecks(long keys) {
    expiryChecks.addAndGet(keys);
  }

  /** Whether only verification is left. There is no checkpoint to resume from then. */
  public boolean isCopyFinished() {
    return copyFinished;
  }

  public void finishCopy() {
    copyFinished = true;
  }
}
