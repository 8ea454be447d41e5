package io.pika.cli.command.data;

import io.pika.cli.show.Cells;
import io.pika.cli.source.ImportOptions;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Tally;
import java.util.StringJoiner;

/** Tells what an import that ends early has not done. Thread-safe. */
record RemainingWork(ImportOptions options, Tally tally, Meter meter, DeferredExpiry expiry) {
  boolean hasWritten() {
    return !options.dryRun() && (tally.keys() > 0 || tally.commands() > 0 || expiry.isPending());
  }

  String describe() {
    if (options.dryRun()) {
      return "the dry run did not read the whole source";
    }
    if (meter.isCopyFinished()) {
      return "the copy has ended and the expiry times are set, but the table is not verified";
    }
    if (meter.lag().isPresent()) {
      return "the table may lack changes and is not verified. Before clients use it, run the same command to resume;"
          + " with --until-caught-up it ends by itself";
    }
    StringJoiner left = new StringJoiner(", ");
    left.add(meter.lagBytes() < 0
        ? "reading the rest of the source"
        : "catching up with the source (last seen " + Cells.bytes(meter.lagBytes()) + " behind)");
    if (expiry.isPending()) {
      left.add("setting the expiry times (keys do not expire until then)");
    }
    left.add("verifying");
    return "imported " + Cells.count(tally.keys(), "keys")
        + (tally.commands() > 0 ? " and " + Cells.count(tally.commands(), "logged commands") : "")
        + " so far. Left to do: " + left + ". Before clients use the table, " + remedy();
  }

  private String remedy() {
    if (options.source().equals("-")) {
      return "empty it and start again";
    }
    return "run the same command to resume"
        + (meter.lagBytes() < 0 ? "" : "; with --until-caught-up it ends by itself");
  }
}
