package io.pika.tests.bench.beyond;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Draw;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.MixedRequests;
import io.pika.tests.bench.load.MixedRequests.Choice;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.Values;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Loads one data set into an empty database, and measures cases on it. */
final class DataSetRun {
  private static final int CLIENTS = 50;
  private static final int READS_PER_WRITE = 9;
  private static final int WARM_UPS_AFTER_WAKE = 3;
  /** More than a load can add in its time. */
  private static final int MAX_NEW_KEYS = 1 << 30;
  /** A disk cache counts as filled when at most one of this many requests reaches the object store. */
  private static final int REQUESTS_PER_STORE_GET = 500;
  private static final Duration CACHE_FILL_STEP = Duration.ofSeconds(3);
  private static final Duration MAX_CACHE_FILL = Duration.ofSeconds(90);

  private final Database database;
  private final DataSet data;
  private final Setup setup;
  private final Plan.Times times;
  private final KeyOrder order;
  private final Values values;
  /** The keys at the positions below this one exist. */
  private long keys;
  private Phase phase = Phase.LOADED;

  private enum Phase {
    LOADED, JUST_WOKEN, WARM
  }

  private interface Traffic {
    Sample run(Duration time) throws IOException;
  }

  DataSetRun(Database database, DataSet data, Setup setup, Plan plan) {
    this.database = database;
    this.data = data;
    this.setup = setup;
    this.times = plan.times();
    this.order = new KeyOrder(data.keys(plan.megabytes(setup, data)));
    this.values = data.newValues();
  }

  /** Must succeed before any case is measured. */
  Result load() throws IOException, InterruptedException {
    return addKeys(
        data == DataSet.STRINGS ? Extent.of(order.size()) : new Extent(times.maxLoad(), order.size()));
  }

  Result measure(Case measured) throws IOException, InterruptedException {
    if (phase == Phase.LOADED || measured == Case.LOAD_AFTER_WAKE) {
      phase = database.suspendAndWake(keys) ? Phase.JUST_WOKEN : Phase.WARM;
    }
    return switch (measured) {
      case LOAD -> throw new IllegalArgumentException("a data set is loaded only once");
      case GET, SMALL, JSON, HASHES, SORTED_SETS, GET_SINGLE -> requests(measured, data.reads());
      case MIX -> {
        List<Choice> mix = new ArrayList<>(Collections.nCopies(READS_PER_WRITE, data.reads().getFirst()));
        mix.add(new Choice(data.write(), 0));
        yield requests(measured, mix);
      }
      case SCAN -> scan();
      case SET -> requests(measured, List.of(new Choice(data.write(), 0)));
      case LOAD_AFTER_WAKE -> addKeys(new Extent(times.loadAfterWake(), MAX_NEW_KEYS));
    };
  }

  /** The rate ends with the last reply. The usage includes the background work that follows. */
  private Result addKeys(Extent extent) throws IOException, InterruptedException {
    Loader loader = new Loader(database, data, order, values);
    Usage.Meter meter = Usage.start(database);
    Sample sample = loader.load(keys, extent);
    long loaded = System.nanoTime();
    database.settle();
    Duration settling = Duration.ofNanos(System.nanoTime() - loaded);
    Usage usage = meter.stop();
    keys += sample.count();
    long found = database.countKeys();
    if (found != keys) {
      throw new IOException("DBSIZE is " + found + " instead of " + keys);
    }
    long bytes = sample.count() * data.bytesPerKey();
    List<String> notes = new ArrayList<>();
    notes.add(String.format(Locale.ROOT, "%s%,d MB in %,d keys", keys < order.size() ? "CUT OFF at " : "",
        bytes >> 20, sample.count()));
    notes.add((settling.compareTo(Database.MAX_SETTLING) < 0 ? "settled in " : "STILL BUSY after ")
        + settling.toSeconds() + " s");
    if (!loader.errors().isEmpty()) {
      notes.add("RESUMED " + loader.errors().size() + " times, first after: " + loader.errors().getFirst());
    }
    return new Result(Result.Kind.LOAD, sample, usage, bytes, notes);
  }

  private Result requests(Case measured, List<Choice> choices) throws IOException {
    int clients = measured == Case.GET_SINGLE ? 1 : CLIENTS;
    // Each case has a seed of its own, or it would find the keys of the previous one in the caches.
    Draw positions = (measured == Case.MIX ? Distribution.ZIPF : Distribution.UNIFORM)
        .draw((int) Math.min(keys, order.size()), 1, measured.name().hashCode());
    MixedRequests requests = new MixedRequests(choices, order.at(positions::key), values, clients);
    try (Load load = Load.open(database.target().port(), clients)) {
      for (String command : database.login()) {
        load.onEachConnection(command.split(" ", -1));
      }
      return timed(measured, time -> checkedRun(load, requests, time));
    }
  }

  private static Sample checkedRun(Load load, MixedRequests requests, Duration time) throws IOException {
    Outcome outcome = load.run(requests, Pace.CLOSED, Extent.of(time), () -> 0);
    if (load.bulkBytes() != requests.expectedBulkBytes()) {
      throw new IOException("some replies were nil or of the wrong length: " + load.bulkBytes()
          + " bytes came instead of " + requests.expectedBulkBytes());
    }
    return new Sample(outcome.requests(), outcome.seconds(), outcome.latency());
  }

  private Result scan() throws IOException {
    try (KeyScan scan = new KeyScan(database.target().port())) {
      scan.login(database.login());
      return timed(Case.SCAN, scan::run);
    }
  }

  private Result timed(Case measured, Traffic traffic) throws IOException {
    Duration warmUp = times.warmUp().multipliedBy(phase == Phase.JUST_WOKEN ? WARM_UPS_AFTER_WAKE : 1);
    if (setup == Setup.CLUSTER && phase == Phase.JUST_WOKEN && !measured.isUpdate()) {
      fillDiskCache(traffic, warmUp);
    } else {
      traffic.run(warmUp);
    }
    phase = Phase.WARM;
    Usage.Meter meter = Usage.start(database);
    Sample sample = traffic.run(times.measured());
    Usage usage = meter.stop();
    if (sample.count() == 0) {
      throw new IOException("the server returned nothing");
    }
    boolean showsSize = measured == Case.GET || data != DataSet.STRINGS;
    return new Result(measured == Case.SCAN ? Result.Kind.SCAN : Result.Kind.REQUESTS, sample, usage, 0,
        showsSize ? storedSize() : List.of());
  }

  /** Warms up, and goes on while reads still reach the object store. */
  private void fillDiskCache(Traffic traffic, Duration warmUp) throws IOException {
    long deadline = System.nanoTime() + warmUp.plus(MAX_CACHE_FILL).toNanos();
    Duration step = warmUp;
    boolean filled = false;
    while (!filled && System.nanoTime() - deadline < 0) {
      long storeGets = database.storeGets();
      long requests = traffic.run(step).count();
      filled = (database.storeGets() - storeGets) * REQUESTS_PER_STORE_GET < requests;
      step = CACHE_FILL_STEP;
    }
  }

  /** Taken after a read case, because by then the suspend has folded the log and the manager has heard the new size. */
  private List<String> storedSize() throws IOException {
    double stored = (double) database.storedBytes() / (keys * data.bytesPerKey());
    return stored == 0
        ? List.of()
        : List.of(String.format(Locale.ROOT, "%.2f bytes stored per byte loaded", stored));
  }
}
