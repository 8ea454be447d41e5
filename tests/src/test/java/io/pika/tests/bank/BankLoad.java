package io.pika.tests.bank;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.bank.BankClient.Operation;
import io.pika.tests.bank.Transfer.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** One client per {@link Operation}, each of which repeats it through changing nodes until the load is closed. */
final class BankLoad implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final int OPERATIONS_PER_CONNECTION = 20;
  /** Leaves some CPU to processes that restart. */
  private static final int MAX_THINK_MS = 40;

  private final List<Member> entries;
  private final String table;
  private final BankChecker checker = new BankChecker();
  private final Map<Operation, Long> successes = new ConcurrentSkipListMap<>();
  private final Map<String, Long> errors = new ConcurrentSkipListMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private volatile boolean stopped;

  /** @param entries the nodes that clients connect to */
  BankLoad(List<Member> entries, String table, Random seeds) {
    this.entries = entries;
    this.table = table;
    for (Operation operation : Operation.values()) {
      Random random = new Random(seeds.nextLong());
      clients.add(threads.submit(() -> repeat(operation, random)));
    }
  }

  private void repeat(Operation operation, Random random) {
    while (!stopped) {
      try (RespConnection connection = connect(entries.get(random.nextInt(entries.size())))) {
        BankClient client = new BankClient(connection, checker, random);
        for (int i = 0; i < OPERATIONS_PER_CONNECTION && !stopped; i++) {
          if (client.run(operation)) {
            successes.merge(operation, 1L, Long::sum);
          }
          Pause.millis(random.nextInt(MAX_THINK_MS));
        }
      } catch (IOException unavailable) {
        errors.merge(String.valueOf(unavailable.getMessage()), 1L, Long::sum);
        Pause.millis(MAX_THINK_MS);
      }
    }
  }

  private RespConnection connect(Member entry) throws IOException {
    try {
      return TestCluster.connect(entry, table, "");
    } catch (IllegalStateException starting) {
      throw new IOException(starting.getMessage(), starting);
    }
  }

  /** Waits until every client has started and completed an operation. Audits lock all branches, so no lock has outlived this. */
  void awaitProgress() {
    Map<Operation, Long> before = Map.copyOf(successes);
    TestCluster.await("every client has advanced from " + before, TIMEOUT, () -> {
      rethrowFailure();
      return Stream.of(Operation.values())
          .allMatch(
              operation -> successes.getOrDefault(operation, 0L) >= before.getOrDefault(operation, 0L) + 2);
    });
  }

  long committed() {
    return checker.committed();
  }

  /** After {@link #close}. */
  void check() {
    rethrowFailure();
    for (Member entry : entries) {
      Awaitility.await("all locks are free").atMost(TIMEOUT).pollInSameThread()
          .ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            try (RespConnection connection = connect(entry)) {
              BankClient client = new BankClient(connection, checker, new Random(0));
              client.writeToEverySlot();
              client.checkEnd();
              return true;
            }
          });
    }
  }

  private void rethrowFailure() {
    for (Future<?> client : clients) {
      if (client.state() == Future.State.FAILED) {
        throw new AssertionError(client.exceptionNow());
      }
    }
  }

  @Override
  public void close() {
    stopped = true;
    threads.close();
    System.out.printf("%s: %d transfers committed, %d aborted, %d unknown; %s%n", table, checker.committed(),
        checker.count(Outcome.ABORTED), checker.count(Outcome.UNKNOWN), successes);
    errors.forEach((error, times) -> System.out.println(times + " x " + error));
  }
}
