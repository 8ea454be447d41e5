package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufUtil;
import io.pika.core.model.FeatureLevel;
import io.pika.node.command.args.Limits;
import io.pika.node.command.reply.LongReplies;
import io.pika.node.command.script.Scripts;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.Transaction;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogOptions;
import io.pika.node.notification.event.CountedReads;
import io.pika.node.server.local.SlotJobs;
import io.pika.node.store.Store;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.FakeRemoteEngine;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The real handlers, executor and event-loop batches on one slot of a {@link FakeRemoteEngine}, by default without a row cache. Closing it fails if a
 * read has waited on the event loop or under the slot's lock, or if fetched data has leaked.
 */
public final class RemoteSlot implements AutoCloseable {
  public static final int TABLE = 1;
  public final FakeRemoteEngine engine = new FakeRemoteEngine();
  public final EngineBench bench;
  public final Store store;
  public final SlotExecutor executor;
  final RangeExecutor ranges;
  /** Calls of read handlers, including those of undone attempts. */
  final AtomicInteger reads = new AtomicInteger();
  volatile Runnable duringFetch = () -> {};
  public volatile long longReplyBytes = Long.MAX_VALUE;

  public final SlotJobs jobs;
  private final List<Throwable> violations = new CopyOnWriteArrayList<>();
  public final ExecutorService loop = Executors
      .newSingleThreadExecutor(Thread.ofPlatform().name("loop").daemon().factory());

  public RemoteSlot(Path directory) {
    this(directory, 0);
  }

  RemoteSlot(Path directory, long rowCacheBytes) {
    StoreOptions options = new StoreOptions(new LogOptions(FsyncMode.NO, 1 << 20, false), 32 << 20,
        rowCacheBytes, 0, 1 << 20, 1 << 20, 64, Duration.ZERO, Duration.ZERO, 1 << 20);
    bench = new EngineBench(new StoreBench(directory, options, (_, _) -> engine));
    store = bench.bench.store();
    store.followFeatureLevel(() -> FeatureLevel.MAX);
    executor = bench.executor();
    ranges = new RangeExecutor(executor, 64 << 20);
    jobs = new SlotJobs(CommandHandlers
        .create(new Limits(() -> 1 << 20, 64 << 20), new Random(1), Scripts.ofDefaults(),
            new LongReplies(() -> longReplyBytes, Runnable::run))
        .aroundReads(CountedReads.in(store))
        .aroundReads(handler -> (args, keys) -> {
          reads.incrementAndGet();
          return handler.run(args, keys);
        }));
    engine.network = () -> {
      if (Thread.currentThread().getName().equals("loop")
          || !CompletableFuture.supplyAsync(this::canLock, Thread::startVirtualThread).join()) {
        violations.add(new AssertionError("a network wait blocks others"));
      }
      duringFetch.run();
    };
  }

  private boolean canLock() {
    int stripe = store.locks().stripe(TABLE, 0);
    boolean locked = store.locks().tryLock(stripe, TimeUnit.SECONDS.toNanos(20));
    if (locked) {
      store.locks().unlock(stripe);
    }
    return locked;
  }

  public static Request request(String line) {
    return Request.of(line.split(" ", -1));
  }

  static Request transaction(List<String> lines) {
    return Transaction.encode(new byte[0],
        lines.stream().map(line -> ByteBufUtil.getBytes(request(line).raw())).toList());
  }

  /** Sends one attempt of a request as a gateway would. */
  CompletableFuture<Reply> send(Request request, Tagged tagged) {
    CompletableFuture<Reply> reply = new CompletableFuture<Reply>().orTimeout(60, TimeUnit.SECONDS);
    SlotTask task = new SlotTask(TABLE, 0, bench.epoch, request, Objects.requireNonNull(jobs.find(request)),
        new FutureReply(reply), false, tagged.client(), tagged);
    loop.execute(() -> new Client().back(List.of(task)));
    return reply;
  }

  /** Sends one client's pipeline. */
  List<CompletableFuture<Reply>> send(List<Request> requests) {
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    List<SlotTask> tasks = new ArrayList<>();
    for (Request request : requests) {
      replies.add(new CompletableFuture<Reply>().orTimeout(60, TimeUnit.SECONDS));
      Reply refusal = request.command() == Command.EXEC || request.command() == Command.WAIT
          ? null
          : RequestChecks.refusal(request);
      if (refusal == null) {
        SlotJob job = jobs.find(request) != null ? jobs.find(request) : jobs.handlers().findNested(request);
        tasks.add(new SlotTask(TABLE, 0, bench.epoch, request, Objects.requireNonNull(job),
            new FutureReply(replies.getLast())));
      } else {
        replies.getLast().complete(refusal);
      }
    }
    loop.execute(() -> new Client().back(tasks));
    return replies;
  }

  String call(Request request) {
    return EngineBench.text(send(List.of(request)).getFirst().join());
  }

  String call(String line) {
    return call(request(line));
  }

  String eval(String script) {
    return call(Request.of("EVAL", script, "0"));
  }

  List<String> pipeline(List<String> lines) {
    return send(lines.stream().map(RemoteSlot::request).toList()).stream()
        .map(reply -> EngineBench.text(reply.join())).toList();
  }

  String onTable(Consumer<RangeTask> command) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    command.accept(bench.range(0, 0, new FutureReply(reply)));
    return EngineBench.text(reply.join());
  }

  /** Runs a script, leaves its data only in the engine, and resets the counters. */
  void load(String script) {
    engine.missPercent = 0;
    assertThat(eval(script + " return 1")).isEqualTo(":1");
    store.flush();
    engine.missPercent = 100;
    engine.roundTrips.set(0);
    reads.set(0);
  }

  private final class Client implements TaskOwner {
    private List<SlotTask> rest = List.of();

    @Override
    public void execute(Runnable work) {
      loop.execute(work);
    }

    @Override
    public void back(List<SlotTask> notTaken) {
      rest = Stream.concat(notTaken.stream(), rest.stream()).toList();
      RunResult ran = RunResult.NOTHING;
      while (!rest.isEmpty() && ran.away().isEmpty()) {
        ran = executor.run(rest, this);
        rest = rest.subList(ran.taken(), rest.size());
      }
    }
  }

  @Override
  public void close() {
    await().pollDelay(Duration.ZERO)
        .until(() -> executor.workers().busy() == 0 && store.slots().fetchLimits().usedBytes() == 0);
    loop.close();
    executor.workers().close();
    bench.close();
    assertThat(violations).isEmpty();
  }
}
