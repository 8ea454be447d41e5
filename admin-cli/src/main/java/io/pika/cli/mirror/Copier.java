package io.pika.cli.mirror;

import io.pika.cli.mirror.Backlog.Job;
import io.pika.cli.mirror.Backlog.Outcome;
import io.pika.cli.mirror.Backlog.Task;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.ValueDigest;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** A worker: compares and copies the keys that the backlog hands out. For one thread. */
final class Copier implements AutoCloseable {
  /** The two sides' clocks differ, so a key this close to its expiry may be on only one of them. */
  private static final long EXPIRING_MS = 5_000;

  private record Route(Server source, Server target) {}

  private final MirrorPlan plan;
  private final Backlog backlog;
  private final Findings findings;
  private final Links links;

  Copier(MirrorPlan plan, Backlog backlog, Findings findings) {
    this.plan = plan;
    this.backlog = backlog;
    this.findings = findings;
    this.links = new Links(backlog);
  }

  /** Returns only by an exception. */
  void run() throws IOException, InterruptedException {
    while (true) {
      Backlog.Batch batch = backlog.take();
      for (Map.Entry<Route, List<Task>> group : batch.tasks().stream()
          .collect(Collectors.groupingBy(task -> route(task.key()))).entrySet()) {
        process(batch.job(), group.getKey(), group.getValue());
      }
      backlog.finished(batch);
    }
  }

  /** The keys that differ now. Nothing is written. */
  List<Bytes> differing(List<Bytes> keys) throws IOException, InterruptedException {
    List<Bytes> found = new ArrayList<>();
    for (Map.Entry<Route, List<Bytes>> group : keys.stream().collect(Collectors.groupingBy(this::route))
        .entrySet()) {
      for (List<Bytes> batch : group.getValue().stream().gather(Gatherers.windowFixed(Backlog.BATCH_KEYS))
          .toList()) {
        found.addAll(links.retrying(() -> {
          Pair pair = new Pair(group.getKey(), batch.stream().map(Bytes::array).toList(), Job.CHECK);
          List<Bytes> differing = new ArrayList<>();
          for (int i = 0; i < batch.size(); i++) {
            if (pair.difference(i).isPresent() && !pair.isExpiring(i)) {
              differing.add(batch.get(i));
            }
          }
          return differing;
        }));
      }
    }
    return found;
  }

  private Route route(Bytes key) {
    return new Route(plan.source().owner(key.array()), plan.target().owner(key.array()));
  }

  /** The small keys go first and together, so that they do not wait for a large one. */
  private void process(Job job, Route route, List<Task> tasks) throws IOException, InterruptedException {
    List<byte[]> keys = tasks.stream().map(task -> task.key().array()).toList();
    Map<Integer, Outcome> small = links.retrying(() -> new Pair(route, keys, job).copySmall());
    backlog.done(job, small.keySet().stream().map(tasks::get).toList(), List.copyOf(small.values()));
    for (int i = 0; i < tasks.size() && small.size() < tasks.size(); i++) {
      if (!small.containsKey(i)) {
        Task task = tasks.get(i);
        long began = System.nanoTime();
        Outcome outcome = links.retrying(() -> new Pair(route, List.of(task.key().array()), job).copyOnly());
        backlog.rest(task.key(), System.nanoTime() - began);
        backlog.done(job, List.of(task), List.of(outcome));
      }
    }
  }

  @Override
  public void close() {
    links.close();
  }

  /** Some keys as one source server has them and, for a check, as one target server has them. */
  private final class Pair {
    private final Route route;
    private final List<byte[]> keys;
    private final Job job;
    private final KeyReader source;
    private final KeyReader target;
    private final KeyWriter writer;
    private final List<Content> wanted;
    private final List<Content> found;

    Pair(Route route, List<byte[]> keys, Job job) throws IOException {
      this.route = route;
      this.keys = keys;
      this.job = job;
      this.source = new KeyReader(route.source(), links.to(route.source()), plan.fieldTtls());
      this.target = new KeyReader(route.target(), links.to(route.target()), plan.fieldTtls());
      this.writer = new KeyWriter(route.target(), links.to(route.target()));
      this.wanted = source.read(keys);
      this.found = job == Job.CHECK ? target.read(keys) : List.of();
    }

    /** The outcomes by position, without the keys that are large at the source. */
    Map<Integer, Outcome> copySmall() throws IOException {
      Map<Integer, Outcome> outcomes = new LinkedHashMap<>();
      List<Integer> written = new ArrayList<>();
      List<List<byte[][]>> writes = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        Content content = wanted.get(i);
        if (content instanceof Content.Large) {
          continue;
        }
        findings.inspect(keys.get(i), content, route.source(), route.target());
        Outcome outcome = judge(i);
        outcomes.put(i, outcome);
        if (!(outcome instanceof Outcome.Equal) && !(content instanceof Content.Unreadable)) {
          written.add(i);
          writes.add(content instanceof Content.Small value
              ? writer.replacement(keys.get(i), value, source)
              : writer.deletion(keys.get(i)));
        }
      }
      List<Optional<String>> errors = writer.write(writes);
      for (int i = 0; i < written.size(); i++) {
        int at = written.get(i);
        if (errors.get(i).isPresent()) {
          outcomes.put(at, refused(at, errors.get(i).get()));
        } else if (wanted.get(at) instanceof Content.Value value) {
          findings.written(value.kind());
        }
      }
      return outcomes;
    }

    /** Handles the only key, whatever its size is by now. */
    Outcome copyOnly() throws IOException {
      if (!(wanted.getFirst() instanceof Content.Large value)) {
        return copySmall().values().iterator().next();
      }
      byte[] key = keys.getFirst();
      findings.inspect(key, value, route.source(), route.target());
      Outcome outcome = judge(0);
      if (outcome instanceof Outcome.Equal) {
        return outcome;
      }
      byte[] staged = writer.stagingName(key, value.kind());
      findings.staged().add(Bytes.of(staged));
      try {
        writer.copyLarge(key, staged, value, source);
        findings.inspectLarge(key, value, route.source(), links);
        findings.written(value.kind());
        return outcome;
      } catch (RedisTrouble refusal) {
        String error = keyError(refusal);
        writer.write(List.of(writer.deletion(staged)));
        return refused(0, error);
      } finally {
        findings.staged().remove(Bytes.of(staged));
      }
    }

    private Outcome refused(int at, String error) throws RedisTrouble {
      findings.refused(keys.get(at), error);
      return failed(error, error);
    }

    private static Outcome failed(String error, String message) {
      return Findings.isRefusal(error) ? new Outcome.Refused(message) : new Outcome.Differs(message);
    }

    /** The outcome if the write, which any but an equal key needs, succeeds. */
    private Outcome judge(int at) throws IOException {
      if (wanted.get(at) instanceof Content.Unreadable(String error)) {
        return failed(error, "the source replies " + error);
      }
      if (job != Job.CHECK) {
        return Outcome.COPIED;
      }
      Optional<String> difference = difference(at);
      if (difference.isEmpty() || isExpiring(at)) {
        return Outcome.EQUAL;
      }
      findings.countRepair();
      return new Outcome.Differs(difference.get());
    }

    boolean isExpiring(int at) {
      Content other = wanted.get(at) instanceof Content.Absent
          ? found.get(at)
          : found.get(at) instanceof Content.Absent ? wanted.get(at) : Content.ABSENT;
      return other instanceof Content.Value value && value.expireAtMs() != 0
          && value.expireAtMs() < System.currentTimeMillis() + EXPIRING_MS;
    }

    Optional<String> difference(int at) throws IOException {
      Content actual = found.get(at);
      if (actual instanceof Content.Unreadable(String error)) {
        return Optional.of("the target replies " + error);
      }
      return switch (wanted.get(at)) {
        case Content.Unreadable(String error) -> Optional.of("the source replies " + error);
        case Content.Absent _,Content.Unsupported _ ->
          actual instanceof Content.Absent ? Optional.empty() : Optional.of("only the target has it");
        case Content.Value expected ->
          actual instanceof Content.Value value && value.kind() == expected.kind()
              ? difference(keys.get(at), expected, value)
              : Optional.of("the target has no " + expected.kind().typeName() + " of this name");
      };
    }

    private Optional<String> difference(byte[] key, Content.Value expected, Content.Value actual)
        throws IOException {
      long toleranceMs = Math.max(route.source().expiryToleranceMs(), route.target().expiryToleranceMs());
      if (Math.abs(expected.expireAtMs() - actual.expireAtMs()) > toleranceMs) {
        return Optional.of("its expiry time differs");
      }
      if (expected instanceof Content.Small a && actual instanceof Content.Small b
          && a.kind() == Kind.STRING) {
        return Arrays.equals(a.words().getFirst(), b.words().getFirst())
            ? Optional.empty()
            : Optional.of("its value differs");
      }
      try {
        ValueDigest a = digest(source, key, expected);
        ValueDigest b = digest(target, key, actual);
        if (a.elements() != b.elements() || a.sum() != b.sum()) {
          return Optional.of("its value differs, with size " + a.elements() + " at the source and "
              + b.elements() + " at the target");
        }
        return a.fieldExpirySum() == b.fieldExpirySum()
            ? Optional.empty()
            : Optional.of("the expiry times of its fields differ");
      } catch (RedisTrouble refusal) {
        return Optional.of(keyError(refusal));
      }
    }

    /** Kvrocks sorts the members of JSON objects. */
    private ValueDigest digest(KeyReader reader, byte[] key, Content.Value value) throws IOException {
      ValueDigest digest = route.target().dialect() == Dialect.KVROCKS
          ? ValueDigest.ignoringJsonOrder()
          : new ValueDigest();
      reader.read(key, value, digest);
      return digest;
    }

    private static String keyError(RedisTrouble refusal) throws RedisTrouble {
      if (Links.concernsServer(refusal.getMessage())) {
        throw refusal;
      }
      return String.valueOf(refusal.getMessage());
    }
  }
}
