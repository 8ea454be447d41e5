package io.pika.cli.command.data;

import io.pika.cli.show.Cells;
import io.pika.cli.transfer.Lag;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Describes how far an import is, so many seconds after its start. One thread. */
final class ImportProgress {
  private final Tally tally;
  private final Meter meter;
  /** The time left is estimated from here on: a resumed import starts in the middle, and a snapshot is read again after its download. */
  private double startFraction;
  private double startSeconds;
  private double lastFraction;

  ImportProgress(Tally tally, Meter meter) {
    this.tally = tally;
    this.meter = meter;
  }

  String line(double seconds) {
    return meter.lag().map(this::followingLine).orElseGet(() -> readingLine(seconds));
  }

  private String followingLine(Lag lag) {
    String scanned = lag.phase() == Lag.Phase.FOLLOWING
        ? ""
        : Cells.count(lag.scannedKeys(), "keys") + " scanned, ";
    return String.format(Locale.ROOT, "%s, %s%,d written, %,d pending, lag %.1f s", lag.phase().word(),
        scanned,
        tally.keys(), lag.pendingKeys(), (double) lag.millis() / 1000)
        + (lag.differentKeys() == 0
            ? ""
            : ", " + Cells.count(lag.differentKeys(), "keys") + " cannot be copied");
  }

  private String readingLine(double seconds) {
    if (meter.expiryChecks() > 0) {
      return "finishing, " + Cells.count(meter.expiryChecks(), "keys") + " checked";
    }
    List<String> parts = new ArrayList<>();
    double fraction = meter.lagBytes() >= 0 ? -1 : meter.fraction();
    if (fraction >= 0) {
      parts.add(percent(fraction) + " %");
    }
    long total = meter.totalBytes();
    if (meter.bytes() > 0 || total > 0) {
      parts.add(Cells.bytes(meter.bytes()) + (total > 0 ? " of " + Cells.bytes(total) : ""));
    }
    parts.add(Cells.count(tally.keys(), "keys"));
    if (tally.commands() > 0) {
      parts.add(Cells.count(tally.commands(), "commands"));
    }
    parts.add(String.format(Locale.ROOT, "%,.0f/s", (double) (tally.keys() + tally.commands()) / seconds));
    if (meter.lagBytes() >= 0) {
      parts.add("behind by " + Cells.bytes(meter.lagBytes()));
    }
    timeLeft(fraction, seconds).ifPresent(left -> parts.add(Cells.duration(left) + " left"));
    return String.join(", ", parts);
  }

  private Optional<Duration> timeLeft(double fraction, double seconds) {
    if (lastFraction <= 0 || fraction < lastFraction) {
      startFraction = fraction;
      startSeconds = seconds;
    }
    lastFraction = fraction;
    return fraction > startFraction && fraction < 1
        ? Optional.of(Duration
            .ofSeconds(Math.round((1 - fraction) * (seconds - startSeconds) / (fraction - startFraction))))
        : Optional.empty();
  }

  String json(double seconds) {
    return String.format(Locale.ROOT,
        "{\"seconds\":%.1f,\"bytes\":%d,\"totalBytes\":%d,\"keys\":%d,\"commands\":%d,\"lagBytes\":%d,\"percent\":%d%s}",
        seconds, meter.bytes(), meter.totalBytes(), tally.keys(), tally.commands(), meter.lagBytes(),
        percent(meter.fraction()), meter.lag().map(ImportProgress::lagFields).orElse(""));
  }

  private static String lagFields(Lag lag) {
    return String.format(Locale.ROOT,
        ",\"phase\":\"%s\",\"scannedKeys\":%d,\"pendingKeys\":%d,\"differentKeys\":%d,\"lagMs\":%d",
        lag.phase().word(), lag.scannedKeys(), lag.pendingKeys(), lag.differentKeys(), lag.millis());
  }

  /** -1 if unknown. */
  private static int percent(double fraction) {
    return fraction < 0 ? -1 : (int) (100 * fraction);
  }
}
