package io.pika.proxy.routing;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Asks leaders of single slots and waits for each answer: for work that takes many requests, one after the other, on a
 * thread of its own. A leader that refuses or cannot be reached is asked again where it is now, until the request's
 * deadline; a write whose outcome is unknown is not, unless the table is serverless. There is no order between these requests and others.
 */
final class SlotCaller {
  /** A command that goes on for so long is given up: nobody may be waiting for it any more. */
  private static final Duration LONGEST = Duration.ofMinutes(10);
  /** How much longer than its deadline an answer is waited for: peers tell of the deadline themselves. */
  private static final long SLACK_MS = 1_000;
  private static final Reply.Err STOPPING = Reply.error("ERR this node is shutting down");

  private final int self;
  private final Topology topology;
  private final LocalExecutor local;
  private final Upstream upstream;
  private final PeerTimer timer;
  private final Retries retries;
  private final RouterOptions options;
  private final RouterStats stats;
  private final Activator activator;
  private final RequestIds ids;
  private final LargeRequests large;

  SlotCaller(int self, Topology topology, LocalExecutor local, Upstream upstream, PeerTimer timer,
      Retries retries, RouterOptions options, RouterStats stats, Activator activator, RequestIds ids,
      LargeRequests large) {
    this.large = large;
    this.ids = ids;
    this.self = self;
    this.topology = topology;
    this.local = local;
    this.upstream = upstream;
    this.timer = timer;
    this.retries = retries;
    this.options = options;
    this.stats = stats;
    this.activator = activator;
  }

  Calls begin(Table table) {
    return new Calls(table, timer.nowMs() + LONGEST.toMillis());
  }

  /** The requests of one command. One thread. */
  final class Calls {
    private static final int RESP2 = 2;

    private final int table;
    private final int database;
    /** As many as it will have if they are doubled while the command runs. */
    private final int soonSlots;
    private final long endMs;
    /** How long one request may wait for a leader. */
    private final long waitMs;
    private long minAttemptMs;
    private final boolean serverless;

    private Calls(Table table, long endMs) {
      this.table = table.id();
      this.database = table.database();
      this.soonSlots = 2 * Integer.highestOneBit(2 * table.slots() - 1);
      this.endMs = endMs;
      this.serverless = table.isServerless();
      this.waitMs = table.isServerless() ? activator.timeoutMs() : options.timeout().toMillis();
    }

    /** Whether keys lie in one slot, and stay so. */
    boolean areTogether(byte[] one, byte[] other) {
      return SlotHash.slot(one, soonSlots) == SlotHash.slot(other, soonSlots);
    }

    /** The opened answer, in RESP2 inside. @throws RefusalException the answer is an error */
    Reply call(byte[] key, Request request) {
      Reply reply = ask(key, request, RESP2);
      if (reply instanceof Reply.Err error) {
        throw new RefusalException(error);
      }
      return reply;
    }

    /** The opened answer, errors too. */
    Reply ask(byte[] key, Request request, int protocol) {
      return ReplyReader.open(forward(key, request, protocol));
    }

    /** Lets a leader that has taken a request work on it for this long. */
    void allow(long workMs) {
      minAttemptMs = workMs;
    }

    /** The answer of the leader of a key's slot, as it is. @param request on the heap */
    Reply forward(byte[] key, Request request, int protocol) {
      if (!serverless || Outcomes.reads(request)) {
        return forward(key, request, protocol, null);
      }
      RequestId id = ids.open(table, 0);
      try {
        return id.qualify(forward(key, request, protocol, id));
      } finally {
        id.close();
      }
    }

    private Reply forward(byte[] key, Request request, int protocol, @Nullable RequestId id) {
      boolean reads = Outcomes.reads(request);
      long deadlineMs = Math.min(endMs, timer.nowMs() + waitMs);
      long backOffMs = options.firstBackOff().toMillis();
      while (true) {
        Table known = topology.table(table);
        Reply.Err gone = RouteErrors.ofTable(known, database, id);
        if (gone != null || known == null) {
          return gone == null ? RouteErrors.DROPPED : gone;
        }
        if (timer.hasExpired(deadlineMs)) {
          stats.notServed().increment();
          return RouteErrors.notServed(known, activator);
        }
        if (Activator.isInactive(known)) {
          Attempt wake = new Attempt(true, null);
          activator.hold(table, failure -> wake.answer.complete(Optional.ofNullable(failure)));
          Reply failure = wake.await(waitMs + SLACK_MS);
          if (failure != null) {
            return failure;
          }
          continue;
        }
        int slot = known.slotOf(key);
        SlotRange range = known.range(slot);
        if (large.mustWait(known, slot, request.rawLength())) {
          Reply.Err refusal = large.refusal(known, slot, request.rawLength(), deadlineMs);
          if (refusal != null) {
            return refusal;
          }
          pause(range, LargeRequests.POLL_MS);
          continue;
        }
        long replyByMs = timer.nowMs()
            + Math.max(minAttemptMs, options.attemptMs(known, deadlineMs - timer.nowMs()));
        Attempt attempt = new Attempt(reads, id);
        send(known, slot, range, request, protocol, replyByMs, attempt);
        Reply reply = attempt.await(replyByMs + SLACK_MS - timer.nowMs());
        if (reply != null) {
          return reply;
        }
        stats.retried().increment();
        pause(range, backOffMs);
        backOffMs = options.backoffMs().next(backOffMs);
      }
    }

    private void send(Table known, int slot, SlotRange range, Request request, int protocol, long deadlineMs,
        Attempt attempt) {
      if (range.leader() == self) {
        local.executeNow(known, slot, request.retain(), protocol, attempt);
        return;
      }
      stats.forwarded().increment();
      int timeoutMs = (int) Math.clamp(deadlineMs - timer.nowMs(), 1, Integer.MAX_VALUE);
      upstream.send(range.leader(), new PeerRequest(table, slot, slot, range.epoch(), PeerRequest.Order.NONE,
          protocol, timeoutMs, request.retainedRaw(), 0,
          attempt.id == null ? RequestId.repeatable(known) : attempt.id.tag()), attempt);
    }

    private void pause(SlotRange asked, long forMs) {
      CountDownLatch over = new CountDownLatch(1);
      retries.later(table, asked, forMs, over::countDown);
      await(over);
    }

    void sleep(long forMs) {
      CountDownLatch over = new CountDownLatch(1);
      timer.after(forMs, over::countDown);
      await(over);
    }

    private static void await(CountDownLatch over) {
      try {
        over.await();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new RefusalException(STOPPING);
      }
    }
  }

  /** One try. The answer is empty where it was not executed. */
  private final class Attempt implements ReplySink, Refusable, Upstream.Callback {
    private final boolean reads;
    private final @Nullable RequestId id;
    private final CompletableFuture<Optional<Reply>> answer = new CompletableFuture<>();

    Attempt(boolean reads, @Nullable RequestId id) {
      this.id = id;
      this.reads = reads;
    }

    @Override
    public void reply(Reply reply) {
      if (!answer.complete(Optional.of(reply))) {
        reply.release();
      }
    }

    @Override
    public void refusedHere(Request request) {
      request.release();
      answer.complete(Optional.empty());
    }

    @Override
    public void done(PeerOutcome outcome) {
      Reply reply = Outcomes.lastWord(outcome, id, reads, stats);
      if (reply == null) {
        answer.complete(Optional.empty());
      } else {
        reply(reply);
      }
    }

    private Optional<Reply> awaitAnswer(long deadlineMs)
        throws InterruptedException, ExecutionException, TimeoutException {
      while (true) {
        try {
          return answer.get(Math.max(deadlineMs + timer.extensionMs() - timer.nowMs(), 1),
              TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
          if (timer.hasExpired(deadlineMs)) {
            throw late;
          }
        }
      }
    }

    @Nullable
    Reply await(long forMs) {
      try {
        return awaitAnswer(timer.nowMs() + forMs).orElse(null);
      } catch (TimeoutException late) {
        if (id != null) {
          id.abandonAttempt();
        }
        answer.complete(Optional.of(reads ? RouteErrors.READ_LATE : RouteErrors.WRITE_LATE));
        return answer.join().orElse(null);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new RefusalException(STOPPING);
      } catch (ExecutionException bug) {
        throw new IllegalStateException(bug);
      }
    }
  }
}
