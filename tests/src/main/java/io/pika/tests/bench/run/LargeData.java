package io.pika.tests.bench.run;

import io.pika.core.settings.NodeMemory;
import io.pika.node.engine.executor.DiskReaders;
import io.pika.testkit.process.AdminApi;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.load.Template;
import io.pika.tests.bench.load.TemplateRequests;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * A node whose data is larger than its memory, and a bare loop over the same files, in turn.
 *
 * @param memoryBytes that the node is given
 * @param times the data is larger than that
 * @param pipeline requests that each connection sends at once
 */
public record LargeData(long memoryBytes, int times, int valueBytes, int pipeline, int rounds,
    Duration turn) {
  private static final int CONNECTIONS = 50;
  private static final int FILL_BATCH = 16;
  /** What a disk takes for long: a node that is filled faster refuses writes in the end. */
  private static final double FILL_BYTES_PER_SECOND = 60 << 20;
  private static final Duration SETTLED = Duration.ofMinutes(2);
  private static final int WARM_UP_TURNS = 4;
  /** For each key that memory has room for. The least popular of those is asked for once in some twenty such requests, and no cache knows it before. */
  private static final int REQUESTS_TO_LEARN = 20;
  /** A draw repeats itself after about so many. */
  private static final int REQUESTS_OF_A_DRAW = 1_000_000;
  private static final String PREFIX = "s:";

  /**
   * Keys a second, one right after the other.
   *
   * @param bare with keys that are drawn as the node's
   * @param bareUniform with all keys equally likely
   * @param missed the share of the node's requests that RocksDB had to answer, 0 to 1
   */
  public record Round(double node, double bare, double bareUniform, double missed) {}

  public record Findings(PageCache pageCache, Distribution distribution, List<Round> rounds, long rssBytes) {}

  public int keys() {
    return (int) Math.min(Template.NUMBERS, memoryBytes * times / valueBytes);
  }

  /** Of the bare loop: as many as read from the disk for a node. */
  public static int threads() {
    return DiskReaders.threads();
  }

  /** The most that the node may keep of the data outside of the heap, and the loop in its cache. */
  public long dataBytes() {
    NodeMemory shares = NodeMemory.planned(memoryBytes);
    return shares.dataBytes() + shares.lentBytes();
  }

  /** @param progress is told what goes on */
  public List<Findings> measure(PikaServers pika, Consumer<String> progress)
      throws IOException, InterruptedException {
    Target node = pika.target("Pika", 1);
    List<Findings> all = new ArrayList<>();
    try (AdminApi api = pika.api(); Load load = Load.open(node.port(), CONNECTIONS)) {
      JsonNode table = api.get("/tables/default").good();
      BareReads.Keys names = new BareReads.Keys(table.get("id").asInt(), table.get("slots").asInt(), PREFIX);
      progress.accept("writing " + (memoryBytes * times >> 20) + " MB, " + keys() + " keys");
      load.run(
          new TemplateRequests(Template.of("SET s:{key} {value}", valueBytes), new SequentialDraw(1),
              CONNECTIONS,
              FILL_BATCH),
          Pace.rate(FILL_BYTES_PER_SECOND / valueBytes, FILL_BATCH), Extent.of(keys()),
          () -> node.figures().rssBytes());
      progress.accept("waiting until the node has put it in order");
      Quiet.await(node, SETTLED);
      Path files = pika.directory().resolve("node-1/db");
      try (BareReads uniform = new BareReads(files, dataBytes(), names, Distribution.UNIFORM);
          BareReads popular = new BareReads(files, dataBytes(), names, Distribution.ZIPF)) {
        for (PageCache pageCache : PageCache.values()) {
          for (BareReads bare : List.of(uniform, popular)) {
            if (bare == popular && pageCache == PageCache.WARM) {
              learnPopularKeys(node, load, progress);
            }
            progress.accept("reading, " + pageCache + ", " + bare.distribution());
            // Each time anew: some systems forget within minutes what nobody reads.
            try (PageCache.Kept _ = pageCache.keep(files)) {
              all.add(compare(pika, node, load, pageCache, bare, uniform));
            }
          }
        }
      }
    }
    return all;
  }

  /** With other draws than any round has. The node keeps what it has learnt while keys are read evenly. */
  private void learnPopularKeys(Target node, Load load, Consumer<String> progress) throws IOException {
    long all = dataBytes() / valueBytes * REQUESTS_TO_LEARN;
    for (long done = 0; done < all; done += REQUESTS_OF_A_DRAW) {
      progress.accept("the node learns the popular keys, " + done * 100 / all + " %");
      load.run(gets(Distribution.ZIPF, Long.MIN_VALUE + done), Pace.CLOSED,
          Extent.of(Math.min(REQUESTS_OF_A_DRAW, all - done)), () -> node.figures().rssBytes());
    }
  }

  private TemplateRequests gets(Distribution distribution, long seed) {
    return new TemplateRequests(Template.of("GET s:{key}", valueBytes), distribution.draw(keys(), 1, seed),
        CONNECTIONS, pipeline);
  }

  /** One round more than asked, which warms both up and does not count. */
  private Findings compare(PikaServers pika, Target node, Load load, PageCache pageCache, BareReads bare,
      BareReads uniform) throws IOException, InterruptedException {
    Distribution distribution = bare.distribution();
    List<Round> all = new ArrayList<>();
    long rss = 0;
    for (int round = 0; round <= rounds; round++) {
      Duration time = round == 0 ? turn.multipliedBy(WARM_UP_TURNS) : turn;
      long missesBefore = pika.readTierMisses(1);
      Outcome served = load.run(gets(distribution, -1L - pageCache.ordinal() * (rounds + 1L) - round),
          Pace.CLOSED, Extent.of(time), () -> node.figures().rssBytes());
      double missed = (double) (pika.readTierMisses(1) - missesBefore) / served.requests();
      // Reads may have set off a compaction.
      Quiet.await(node, SETTLED);
      rss = Math.max(rss, node.figures().rssBytes());
      // Other keys than the node has read, or will read: those would be in the caches of system and processor.
      long seed = (rounds + 1L) * (1 + threads() * distribution.ordinal()) + (long) round * threads();
      double evenly = uniform.perSecond(keys(), threads(), time, seed);
      double alike = bare == uniform ? evenly : bare.perSecond(keys(), threads(), time, seed);
      if (round > 0) {
        all.add(new Round(served.perSecond(), alike, evenly, missed));
      }
    }
    return new Findings(pageCache, distribution, all, rss);
  }
}
