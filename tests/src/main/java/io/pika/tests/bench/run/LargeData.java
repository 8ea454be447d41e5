package io.pika.tests.bench.run;

import io.pika.core.settings.NodeMemory;
import io.pika.node.engine.DiskReaders;
import io.pika.testkit.process.AdminApi;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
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
  private static final Duration QUIET = Duration.ofSeconds(3);
  /** Caches that are full of other keys learn the popular ones from a million requests or so. */
  private static final int WARM_UP_TURNS = 4;
  private static final String PREFIX = "s:";

  /**
   * Keys a second, one right after the other.
   *
   * @param bare with keys that are drawn as the node's
   * @param bareUniform with all keys equally likely
   */
  public record Round(double node, double bare, double bareUniform) {}

  public record Findings(PageCache pageCache, Distribution distribution, List<Round> rounds, long rssBytes) {}

  public int keys() {
    return (int) Math.min(Template.NUMBERS, memoryBytes * times / valueBytes);
  }

  /** Of the bare loop: as many as read from the disk for a node. */
  public static int threads() {
    return DiskReaders.threads();
  }

  /** What the node may keep of the data outside of the heap, and the loop in its cache. */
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
          try (PageCache.Kept _ = pageCache.keep(files)) {
            for (BareReads bare : List.of(uniform, popular)) {
              progress.accept("reading, " + pageCache + ", " + bare.distribution());
              all.add(compare(node, load, pageCache, bare, uniform));
            }
          }
        }
      }
    }
    return all;
  }

  /** One round more than asked, which warms both up and does not count. */
  private Findings compare(Target node, Load load, PageCache pageCache, BareReads bare, BareReads uniform)
      throws IOException, InterruptedException {
    Distribution distribution = bare.distribution();
    List<Round> all = new ArrayList<>();
    long rss = 0;
    for (int round = 0; round <= rounds; round++) {
      Template get = Template.of("GET s:{key}", valueBytes);
      Duration time = round == 0 ? turn.multipliedBy(WARM_UP_TURNS) : turn;
      double served = load.run(
          new TemplateRequests(get, distribution.draw(keys(), 1, round), CONNECTIONS, pipeline), Pace.CLOSED,
          Extent.of(time), () -> node.figures().rssBytes()).perSecond();
      Quiet.await(node, QUIET);
      rss = Math.max(rss, node.figures().rssBytes());
      // Other keys than the node has read, or will read: those would be in the caches of system and processor.
      long seed = (rounds + 1L) * (1 + threads() * distribution.ordinal()) + (long) round * threads();
      double evenly = uniform.perSecond(keys(), threads(), time, seed);
      double alike = bare == uniform ? evenly : bare.perSecond(keys(), threads(), time, seed);
      if (round > 0) {
        all.add(new Round(served, alike, evenly));
      }
    }
    return new Findings(pageCache, distribution, all, rss);
  }
}
