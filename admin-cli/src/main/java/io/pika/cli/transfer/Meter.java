package io.pika.cli.transfer;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How far the reading is, for whoever shows it. Safe for all threads. */
public final class Meter {
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong totalBytes = new AtomicLong();
  private final AtomicLong steps = new AtomicLong();
  private final AtomicLong totalSteps = new AtomicLong();
  private final AtomicLong lagBytes = new AtomicLong(-1);
  private final AtomicLong expiryChecks = new AtomicLong();
  private final List<Meter> parts = new CopyOnWriteArrayList<>();
  private volatile boolean copyFinished;
  private volatile @Nullable Supplier<Lag> lag;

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

  /** For a source whose length is unknown: the number of its keys, or of its compressed bytes. */
  public void expectSteps(long total) {
    totalSteps.set(total);
  }

  public void addSteps(long done) {
    steps.addAndGet(done);
  }

  /** The part of the source that has been read, from 0 to 1; negative if that is unknown. */
  public double fraction() {
    List<Meter> sources = parts.isEmpty() ? List.of(this) : List.copyOf(parts);
    if (sources.stream().allMatch(source -> source.totalSteps.get() == 0)) {
      return totalBytes() == 0 ? -1 : Math.min(1, (double) bytes() / (double) totalBytes());
    }
    long done = sources.stream().mapToLong(source -> Math.min(source.steps.get(), source.totalSteps.get()))
        .sum();
    return (double) done / (double) sources.stream().mapToLong(source -> source.totalSteps.get()).sum();
  }

  /** How far the table is behind a source that goes on; negative: it is not followed. */
  public long lagBytes() {
    return parts.stream().mapToLong(Meter::lagBytes).filter(lag -> lag >= 0).reduce(Long::sum)
        .orElse(lagBytes.get());
  }

  public void lagBytes(long lag) {
    lagBytes.set(lag);
  }

  /** The source is followed by its changed keys. The supplier is called from other threads. */
  public void follow(Supplier<Lag> current) {
    lag = current;
  }

  public Optional<Lag> lag() {
    return Optional.ofNullable(lag).map(Supplier::get);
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
