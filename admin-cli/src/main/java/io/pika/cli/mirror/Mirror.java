package io.pika.cli.mirror;

import io.pika.cli.feed.ChangeFeed;
import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.show.Cells;
import io.pika.cli.source.Following;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ScanExtras;
import io.pika.cli.source.ServerInfo;
import io.pika.cli.transfer.KeyFeed;
import io.pika.cli.transfer.Lag;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Tally;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs a mirror from its first copy to its verdict.
 *
 * <p>The comparison of all keys runs while the source is still written, and every key that changes afterwards is compared again. So a
 * cutover waits only for the last changes, unless a gap or a doubt about the feed calls for another scan.
 */
final class Mirror implements Closeable {
  /** Up to this many keys, another scan after the stop is cheap enough to make it always. */
  private static final long SMALL_KEYSPACE = 50_000;
  private static final int MAX_FINAL_SCANS = 3;
  private static final int HEAP_SHARE = 4;
  /** A flush can be reported before it runs. */
  private static final Duration GAP_DELAY = Duration.ofSeconds(1);

  @FunctionalInterface
  private interface Activity {
    void run() throws IOException, InterruptedException;
  }

  private final MirrorPlan plan;
  private final MirrorOptions options;
  private final MirrorSession session;
  private final List<ChangeFeed> feeds;
  private final Backlog backlog = new Backlog(System::nanoTime,
      Runtime.getRuntime().maxMemory() / HEAP_SHARE);
  private final Findings findings;
  private final KeyScanner scanner;
  private final List<FeedListener> listeners = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Set<String> hinted = new HashSet<>();
  private volatile Lag.Phase phase = Lag.Phase.COPYING;
  /** The number of gaps before the last complete comparison began; negative if one is due anyway. */
  private long coveredGaps;

  /** @param feeds one for each server of the source, in their order */
  Mirror(MirrorPlan plan, List<ChangeFeed> feeds, MirrorSession session) {
    this.plan = plan;
    this.options = plan.options();
    this.session = session;
    this.feeds = List.copyOf(feeds);
    this.findings = new Findings(plan, feeds, session.tally());
    this.scanner = new KeyScanner(plan, backlog, findings);
  }

  /** Connects the feeds, which must precede the first read of any key. */
  void listen() throws IOException {
    for (int i = 0; i < feeds.size(); i++) {
      FeedListener listener = new FeedListener(feeds.get(i), plan.source().servers().get(i), plan, backlog,
          findings);
      listener.connect();
      listeners.add(listener);
    }
  }

  /** Fills an empty target. */
  void load() throws IOException, InterruptedException {
    start();
    scanner.load();
    coveredGaps = options.verifies() ? -1 : 0;
  }

  /** Takes over a target that has keys; the first comparison writes what differs. */
  void adopt() {
    start();
    coveredGaps = -1;
  }

  private void start() {
    listeners.forEach(listener -> spawn("feed", listener::run));
    for (int i = 0; i < options.workers(); i++) {
      spawn("copier-" + i, () -> {
        try (Copier copier = new Copier(plan, backlog, findings)) {
          copier.run();
        }
      });
    }
    session.meter().follow(this::lag);
  }

  private void spawn(String name, Activity activity) {
    threads.add(Thread.ofVirtual().name(name).start(() -> {
      try {
        activity.run();
      } catch (IOException failure) {
        backlog.fail(failure);
      } catch (RuntimeException | Error bug) {
        backlog.fail(new IOException("internal error: " + bug, bug));
      } catch (InterruptedException closed) {
        Thread.currentThread().interrupt();
      }
    }));
  }

  private Lag lag() {
    long now = System.nanoTime();
    long behindNanos = listeners.stream().mapToLong(each -> now - each.caughtUpAtNanos()).max().orElse(0);
    return new Lag(phase, scanner.listedKeys(), backlog.pendingKeys(), backlog.differentKeys(),
        Duration.ofNanos(now - backlog.oldestNanos(now - behindNanos)).toMillis());
  }

  /** Returns when the user stops it or, if it does not follow, when all keys have been compared. */
  void follow() throws IOException, InterruptedException {
    if (coveredGaps < 0 && !session.stopped().getAsBoolean()) {
      phase = Lag.Phase.COMPARING;
      compareAll();
    }
    while (options.following() == Following.UNTIL_STOPPED && !session.stopped().getAsBoolean()) {
      if (backlog.gaps() == coveredGaps) {
        phase = Lag.Phase.FOLLOWING;
        hintOnce("following; to cut over, stop the writers and then press Ctrl-C");
        backlog.different().stream().limit(1).forEach(each -> hintOnce(
            "a key cannot be copied: " + each.key() + ": " + each.reason()));
        findings.doubt()
            .ifPresent(doubt -> hintOnce(doubt + ", so all keys will be compared after the stop"));
        Thread.sleep(Duration.ofMillis(20));
        backlog.await();
      } else {
        phase = Lag.Phase.COMPARING;
        backlog.gapReasons().forEach(each -> hintOnce(each.what() + "; comparing all keys again"));
        Thread.sleep(GAP_DELAY);
        compareAll();
      }
    }
  }

  private void hintOnce(String hint) {
    if (hinted.size() < 100 && hinted.add(hint)) {
      session.hints().accept(hint);
    }
  }

  private void compareAll() throws IOException, InterruptedException {
    long gaps = backlog.gaps();
    scanner.compare(1);
    coveredGaps = gaps;
  }

  /** Copies the last changes and compares. Differences that remain go to the tally or into the result. */
  ImportResult finish(String resumedFrom) throws IOException, InterruptedException {
    phase = Lag.Phase.FINISHING;
    copyFunctions();
    boolean scanned = false;
    int rounds = 0;
    do {
      awaitFeeds();
      backlog.stop();
      scanned |= settle();
      awaitFeeds();
    } while (backlog.gaps() != coveredGaps && ++rounds < MAX_FINAL_SCANS);
    Tally tally = session.tally();
    if (rounds == MAX_FINAL_SCANS) {
      tally.mismatch(new Omissions.Omission("gaps in the feed during the last comparison",
          backlog.gaps() - coveredGaps, List.of()));
    }
    reportLateWrites();
    reportExtraKeys(resumedFrom);
    backlog.gapReasons().forEach(each -> tally
        .note("all keys were compared again because " + each.what() + " ("
            + Cells.count(each.count(), "times") + ")"));
    tally.note(extent(scanned));
    plan.source().requireSameLayout();
    plan.target().requireSameLayout();
    return new ImportResult(tally,
        options.verifies() ? (int) Math.min(Integer.MAX_VALUE, scanner.listedKeys()) : 0,
        backlog.different(), resumedFrom);
  }

  private String extent(boolean scannedAfterStop) {
    if (!options.verifies()) {
      return "the target was not compared with the source";
    }
    return scannedAfterStop
        ? "verification covers every key, after the stop"
        : "verification covers every key after its last reported change, and a sample after the stop";
  }

  /** Works off the backlog. Returns whether it compared all keys. */
  private boolean settle() throws IOException, InterruptedException {
    findings.unwatched().forEach(backlog::suspect);
    backlog.awaitEmpty();
    boolean scans = backlog.gaps() != coveredGaps || findings.doubt().isPresent() || (options.verifies()
        && (scanner.listedKeys() <= SMALL_KEYSPACE || options.sampleShare() == 1 || plan.keepsExtraKeys()));
    if (!scans && options.verifies()) {
      long repairs = findings.repairs();
      if (options.sampleShare() > 0) {
        scanner.compare(options.sampleShare());
      } else {
        scanner.compareSample();
      }
      // Either is evidence that the feed has lost changes, or that someone else writes to the target.
      scans = findings.repairs() > repairs || !scanner.countsAgree();
    }
    if (scans) {
      compareAll();
    }
    backlog.awaitEmpty();
    return scans;
  }

  private void awaitFeeds() throws IOException, InterruptedException {
    long now = System.nanoTime();
    while (listeners.stream().anyMatch(each -> each.caughtUpAtNanos() - now < 0)) {
      backlog.await();
    }
  }

  /** Expiry and commands without effect are reported too, so only a key that differs counts. */
  private void reportLateWrites() throws IOException, InterruptedException {
    Omissions late = new Omissions();
    try (Copier copier = new Copier(plan, backlog, findings)) {
      copier.differing(backlog.takeLate()).forEach(
          key -> late.add("keys that the source changed after the stop", 1, Tally.shown(key.array())));
    }
    for (Omissions.Omission each : late.all()) {
      if (options.following() == Following.UNTIL_STOPPED) {
        session.tally().mismatch(each);
      } else {
        session.tally()
            .note("the source is being written to; by now the target differs by " + each.describe());
      }
    }
  }

  /** After a gap, a key that only the target has may be one that the source has deleted. */
  private void reportExtraKeys(String resumedFrom) {
    for (Omissions.Omission each : scanner.extraKeys()) {
      if (backlog.gaps() == 0 && resumedFrom.isEmpty()) {
        session.tally().note("--replace kept " + each.describe());
      } else {
        session.tally().mismatch(each);
      }
    }
  }

  /** No feed reports them. */
  private void copyFunctions() throws IOException {
    Server first = plan.source().servers().getFirst();
    try (RedisConnection source = first.connector().open()) {
      new ScanExtras(ServerInfo.read(source), session.tally()).copyFunctions(source, code -> {
        for (Server server : plan.target().servers()) {
          try (RedisConnection target = server.connector().open()) {
            KeyFeed.loadLibrary(target, code, session.tally());
          }
        }
      });
    }
  }

  @Override
  public void close() throws IOException {
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join(Connector.REPLY_TIMEOUT);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    scanner.close();
    IOException first = null;
    for (ChangeFeed feed : feeds) {
      try {
        feed.close();
      } catch (IOException failure) {
        first = first == null ? failure : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
