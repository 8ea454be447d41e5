package io.pika.tests.bench.beyond;

import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.serverless.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What is required of tables beyond memory, and what is aimed at. A goal whose cases were not measured gets no verdict. */
final class Goals {
  private static final double MAX_STORE_GETS_PER_REQUEST = 0.01;
  private static final double MAX_WRITE_AMPLIFICATION = 5;
  private static final double MAX_SINGLE_GET_MS = 0.15;

  private final Results results;

  Goals(Results results) {
    this.results = results;
  }

  List<Verdict> verdicts() {
    return Stream.of(
        required(Setup.STANDALONE, Case.GET, 5),
        required(Setup.STANDALONE, Case.GET_SINGLE, 3),
        required(Setup.STANDALONE, Case.SET, 3),
        required(Setup.STANDALONE, Case.LOAD_AFTER_WAKE, 2),
        required(Setup.CLUSTER, Case.GET, 3),
        diskCacheHolds(Side.PIKA),
        diskCacheHolds(Side.BASELINE),
        memory(Setup.STANDALONE),
        memory(Setup.CLUSTER),
        aim(Case.GET, Side.KVROCKS, 1),
        aim(Case.SET, Side.KVROCKS_SYNC, 2),
        aim(Case.SET, Side.KVROCKS, 0.5),
        ours(Case.LOAD).map(load -> Verdict.aim(Case.LOAD.title() + ", MB/s", load.rate(), 50)),
        ours(Case.LOAD).map(Goals::writeAmplification),
        ours(Case.GET_SINGLE).map(Goals::singleGet)).flatMap(Optional::stream).toList();
  }

  private Optional<Verdict> required(Setup setup, Case measured, double min) {
    return ratio(setup, measured, Side.BASELINE)
        .map(ratio -> Verdict.required(setup + ", " + measured.title() + ", relative to baseline", ratio,
            min));
  }

  private Optional<Verdict> aim(Case measured, Side other, double min) {
    return ratio(Setup.STANDALONE, measured, other)
        .map(ratio -> Verdict.aim(measured.title() + ", relative to " + other, ratio, min));
  }

  private Optional<Double> ratio(Setup setup, Case measured, Side other) {
    return results.find(new Subject(Side.PIKA, setup), measured.title()).flatMap(ours -> results
        .find(new Subject(other, setup), measured.title()).map(theirs -> ours.rate() / theirs.rate()));
  }

  private Optional<Result> ours(Case measured) {
    return results.find(new Subject(Side.PIKA, Setup.STANDALONE), measured.title());
  }

  /** Otherwise the cluster's ratio compares downloads. */
  private Optional<Verdict> diskCacheHolds(Side side) {
    return results.find(new Subject(side, Setup.CLUSTER), Case.GET.title())
        .map(result -> result.each(result.usage().storeGets()))
        .map(gets -> new Verdict("cluster, store GETs per GET of " + side,
            String.format(Locale.ROOT, "%.3f", gets),
            "the disk cache holds the data, at most " + MAX_STORE_GETS_PER_REQUEST,
            gets <= MAX_STORE_GETS_PER_REQUEST));
  }

  private Optional<Verdict> memory(Setup setup) {
    long peak = results.peakRssBytes(new Subject(Side.PIKA, setup));
    return peak == 0
        ? Optional.empty()
        : Optional.of(new Verdict(setup + ", peak RSS of a process", (peak >> 20) + " MB",
            "required, at most " + (Results.MEMORY_BYTES >> 20) + " MB", peak <= Results.MEMORY_BYTES));
  }

  private static Verdict writeAmplification(Result load) {
    double written = load.perByteLoaded(load.usage().writtenBytes());
    return new Verdict(Case.LOAD.title() + ", write_bytes per byte",
        String.format(Locale.ROOT, "%.1f", written),
        "aim, at most " + MAX_WRITE_AMPLIFICATION, written <= MAX_WRITE_AMPLIFICATION);
  }

  private static Verdict singleGet(Result result) {
    double median = result.sample().millisAt(50);
    return new Verdict(Case.GET_SINGLE.title() + ", p50", Latencies.format(median),
        "aim, at most " + MAX_SINGLE_GET_MS + " ms", median <= MAX_SINGLE_GET_MS);
  }
}
