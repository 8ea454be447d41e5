package io.pika.tests.bench.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** hnswlib in a Python process. It is a library, so it gets its queries in batches and pays for no round trips. It wakes by loading its file. */
final class Hnswlib implements VectorIndex {
  private static final String NAME = "hnswlib";
  private static final int BATCH = 100;

  private final Process process;
  private final OutputStream requests;
  private final BufferedReader replies;

  Hnswlib(Path checkout, Workplace workplace) throws IOException {
    Path python = checkout.resolve("target/tools/hnswlib/bin/python");
    if (!Files.isExecutable(python)) {
      throw new IOException("hnswlib is not in target/tools; leave it out with --rivals");
    }
    this.process = new ProcessBuilder(python.toString(),
        checkout.resolve("tests/apps/hnswlib_bench.py").toString(), Integer.toString(Embeddings.DIMENSIONS),
        Integer.toString(NEIGHBORS), Integer.toString(TAGS))
        .directory(workplace.directory(NAME).toFile()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    this.requests = process.getOutputStream();
    this.replies = process.inputReader(UTF_8);
  }

  /** The script describes the requests. */
  private String call(String request, List<byte[]> vectors) throws IOException {
    requests.write((vectors.size() + " " + request + "\n").getBytes(UTF_8));
    for (byte[] vector : vectors) {
      requests.write(vector);
    }
    requests.flush();
    String reply = replies.readLine();
    if (reply == null) {
      throw new IOException("hnswlib ended during '" + request + "'");
    }
    return reply;
  }

  private String search(List<byte[]> queries, Search search, int threads) throws IOException {
    return call(
        (search.filter() == Filter.NONE ? "search " : "search-tagged ") + search.effort() + " " + threads,
        queries);
  }

  @Override
  public Side side() {
    return new Side(NAME, new Target(NAME, 0, List.of(process.pid())), 0);
  }

  @Override
  public double load(int count) throws IOException {
    call("create " + count, List.of());
    Embeddings embeddings = new Embeddings();
    long started = System.nanoTime();
    for (int left = count; left > 0; left -= BATCH) {
      call("add", Stream.generate(embeddings::next).limit(Math.min(BATCH, left)).toList());
    }
    return Throughput.since(started, count);
  }

  @Override
  public double wakeMillis(byte[] query, Search search) throws IOException {
    call("unload", List.of());
    long started = System.nanoTime();
    call("load", List.of());
    search(List.of(query), search, 1);
    return Activations.millisSince(started);
  }

  @Override
  public List<Integer> nearest(byte[] query, Search search) throws IOException {
    return Stream.of(search(List.of(query), search, 1).split(" ", -1)).map(Integer::valueOf).toList();
  }

  @Override
  public double rate(Embeddings queries, Search search, int clients, Duration time) throws IOException {
    return BATCH * Throughput.repeat(time,
        () -> search(Stream.generate(queries::next).limit(BATCH).toList(), search, clients));
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
