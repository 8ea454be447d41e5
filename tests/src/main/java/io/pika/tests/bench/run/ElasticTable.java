package io.pika.tests.bench.run;

import static io.pika.testkit.process.ServerlessCluster.await;

import io.pika.core.model.ReadConsistency;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.load.Template;
import io.pika.tests.bench.load.TemplateRequests;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.ProcessFigures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A serverless table that is filled, suspended and woken, and then moved, read and resized through the gateway. Closing it drops it. */
public final class ElasticTable implements AutoCloseable {
  private static final int KEYS = 10_000;
  private static final int CONNECTIONS = 50;
  private static final int PIPELINE = 16;
  private static final Duration SAMPLE = Duration.ofMillis(250);
  private static final String REPLICA_READS = "pika_replica_reads_total";

  private final PikaServers pika;
  private final AdminApi api;
  private final Activations activations;
  private final String name;
  private final String path;
  private final Load load;
  private long counter;

  /**
   * One turn of GET load.
   *
   * @param writerNanos CPU time of the writer's process per read
   * @param readerShare of the reads, those that readers answered
   */
  public record Reads(double perSecond, double writerNanos, double readerShare) {}

  /** The table's capacity and CPU demand in units, some time after a load step. */
  public record Capacity(double seconds, double units, double demand) {}

  public ElasticTable(PikaServers pika, AdminApi api, String name) throws IOException, InterruptedException {
    this.pika = pika;
    this.api = api;
    this.name = name;
    this.path = "/tables/" + name;
    this.activations = new Activations(pika, api);
    this.load = Load.open(activations.activeTable(name).port(), CONNECTIONS);
    load.onEachConnection("SELECT", name);
    load.run(
        new TemplateRequests(Template.of("SET key:{key} {value}", RunPlan.USUAL_VALUE_BYTES),
            new SequentialDraw(1), CONNECTIONS, PIPELINE),
        Pace.CLOSED, Extent.of(KEYS), () -> 0);
    activations.suspend(name);
    wake();
  }

  private void wake() throws IOException, InterruptedException {
    api.post(path + "/wake?wait=15", Map.of()).good();
    activations.settle();
  }

  /** The longest INCR in milliseconds, from the request to relocate until the old writer has left. */
  public double relocate() throws IOException, InterruptedException {
    activations.settle();
    int source = nodes().findFirst().orElseThrow().get("node").asInt();
    return Collections.max(writes(() -> CompletableFuture.runAsync(() -> {
      api.post(path + "/relocate?wait=15", Map.of()).good();
      await("the old writer has left",
          () -> nodes().noneMatch(node -> node.get("node").asInt() == source));
    })));
  }

  /** The milliseconds of each INCR while nothing moves. */
  public List<Double> stay(Duration time) throws IOException {
    return writes(
        () -> new CompletableFuture<>().completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS));
  }

  private List<Double> writes(Supplier<CompletableFuture<?>> action) throws IOException {
    try (RespConnection client = activations.connect()) {
      Activations.expect(RespValue.OK, client.call("SELECT", name));
      timeWrite(client);
      CompletableFuture<?> done = action.get();
      List<Double> millis = new ArrayList<>();
      do {
        millis.add(timeWrite(client));
      } while (!done.isDone());
      done.join();
      return millis;
    }
  }

  private double timeWrite(RespConnection client) throws IOException {
    long started = System.nanoTime();
    Activations.expect(new RespValue.Int(++counter), client.call("INCR", "counter"));
    return Activations.millisSince(started);
  }

  /** Returns when they serve. */
  public void addReaders(int count) throws IOException, InterruptedException {
    scale("readers", count, count);
    await("the readers are ready", () -> nodes()
        .filter(node -> node.get("role").asString().equals("reader") && node.get("ready").asBoolean())
        .count() == count);
    activations.settle();
  }

  public Reads read(ReadConsistency consistency, Duration time) throws IOException {
    load.onEachConnection("PKCONSISTENCY", consistency.name());
    List<Long> writer = List.of(pika.process(writerName()).pid());
    long onReaders = pika.gatewayMetric(REPLICA_READS);
    double cpuSeconds = ProcessFigures.of(writer).cpuSeconds();
    Outcome outcome = get(time);
    return new Reads(outcome.perSecond(),
        1e9 * (ProcessFigures.of(writer).cpuSeconds() - cpuSeconds) / outcome.requests(),
        (double) (pika.gatewayMetric(REPLICA_READS) - onReaders) / outcome.requests());
  }

  /** Wakes the table at half a unit, then reads at full speed. The first sample precedes the load. */
  public List<Capacity> loadStep(Duration time) throws IOException, InterruptedException {
    // The suspend makes the autoscaler forget the demand of the fill.
    activations.suspend(name);
    scale("units", 0.5, 8);
    wake();
    long started = System.nanoTime();
    List<Capacity> samples = new ArrayList<>(List.of(capacity(started)));
    while (samples.getLast().seconds < time.toSeconds()) {
      get(SAMPLE);
      samples.add(capacity(started));
    }
    return samples;
  }

  private Capacity capacity(long startedNanos) {
    JsonNode scaling = api.get(path + "/scaling").good();
    return new Capacity(Activations.millisSince(startedNanos) / 1000,
        scaling.get("desired").get("units").asDouble(),
        scaling.path("load").path("demandUnits").asDouble(0));
  }

  private void scale(String dimension, Number min, Number max) {
    api.put(path + "/scaling", Map.of("min", Map.of(dimension, min), "max", Map.of(dimension, max))).good();
  }

  private Outcome get(Duration time) throws IOException {
    return load.run(
        new TemplateRequests(Template.of("GET key:{key}", 0), Distribution.UNIFORM.draw(KEYS, 1, 1),
            CONNECTIONS, PIPELINE),
        Pace.CLOSED, Extent.of(time), () -> 0);
  }

  /** Writers first. */
  private Stream<JsonNode> nodes() {
    return api.get(path).good().get("serverless").get("compute").valueStream();
  }

  private String writerName() {
    return nodes().findFirst().orElseThrow().get("name").asString();
  }

  @Override
  public void close() throws IOException {
    load.close();
    api.delete(path).good();
  }
}
