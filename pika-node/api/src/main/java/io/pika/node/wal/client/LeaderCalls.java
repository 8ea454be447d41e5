package io.pika.node.wal.client;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalServiceGrpc;
import io.pika.core.rpc.WalServiceGrpc.WalServiceStub;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.service.ServiceChannels;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.WalException;
import io.pika.node.wal.stream.AppendStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a request to a group's leader. It goes to the last known leader first. If that one refuses or is slow, the request is hedged
 * to all other members in rounds, so a paused leader costs no more than the election of its successor. A command takes the append stream
 * for its first attempt, if one is open; all other attempts use gRPC. On a starved machine it waits longer and hedges less often,
 * because every attempt adds load. Thread-safe.
 */
final class LeaderCalls {
  private static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  /** The hedging intervals grow by this fraction of the timeout extension. */
  private static final int EXTENSION_DIVISOR = 8;
  /** The longest wait without another look at the extension, which can end at any time while the replies' deadlines run on. */
  private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private final int group;
  private final Topology topology;
  private final ServiceChannels channels;
  private final LeaderStream stream;
  private final LocalMembers local;
  private final TimeoutClock clock;
  /** Node id; 0 if unknown. */
  private volatile int leader;

  /** Must be idempotent. */
  interface Request {
    void send(WalServiceStub stub, StreamObserver<WalReply> reply);
  }

  /** @param reply null if the node was not reached */
  private record Outcome(int node, @Nullable WalReply reply, String detail) {}

  LeaderCalls(int group, Topology topology, ServiceChannels channels, LeaderStream stream,
      LocalMembers local, TimeoutClock clock) {
    this.local = local;
    this.group = group;
    this.topology = topology;
    this.channels = channels;
    this.stream = stream;
    this.clock = clock;
  }

  /** An attempt on the append stream that was refused or is slow. */
  private record Streamed(int node, AppendStream.Call call) {}

  /** A timeout that began at a reading of the clock. */
  private record Deadline(long startedNanos, Duration timeout) {}

  private long remainingNanos(Deadline deadline) {
    return clock.remainingNanos(deadline.startedNanos, deadline.timeout);
  }

  private long stretch(long intervalNanos) {
    return intervalNanos + clock.extensionNanos() / EXTENSION_DIVISOR;
  }

  /** The request may share a buffer of the caller, which is not read after the return. A hot path. */
  WalReply execute(WalExecuteRequest request, Duration timeout) throws WalException {
    Deadline deadline = new Deadline(clock.nanos(), timeout);
    int known = leader;
    if (channels.isInProcess()) {
      return executeDirectly(detach(request), deadline);
    }
    AppendStream open = stream.to(known);
    if (open == null) {
      return call(overGrpc(request), null, deadline);
    }
    long sentAt = System.nanoTime();
    try (AppendStream.Call call = open.send(request, sentAt + stretch(HEDGE_NANOS))) {
      WalReply reply = awaitUntilHedge(call, sentAt);
      return reply != null && reply.getStatus() != WalReply.Status.UNAVAILABLE
          ? reply
          : call(overGrpc(request), new Streamed(known, call), deadline);
    } catch (IOException broken) {
      return call(overGrpc(request), null, deadline);
    } catch (InterruptedException stopping) {
      throw interrupted();
    }
  }

  /** A member that is starting or refuses is asked again over gRPC, which retries and explains a failure. */
  private WalReply executeDirectly(WalExecuteRequest request, Deadline deadline) throws WalException {
    try {
      CompletableFuture<WalReply> call = local.execute(request);
      WalReply reply = call == null ? null : call.get(remainingNanos(deadline), TimeUnit.NANOSECONDS);
      return reply != null && reply.getStatus() != WalReply.Status.UNAVAILABLE
          ? reply
          : call(overGrpc(request), null, deadline);
    } catch (ExecutionException | TimeoutException late) {
      throw new WalException(WalException.Kind.UNAVAILABLE, "WAL group " + group + " did not commit in time");
    } catch (InterruptedException stopping) {
      throw interrupted();
    }
  }

  private @Nullable WalReply awaitUntilHedge(AppendStream.Call call, long sentAt)
      throws IOException, InterruptedException {
    WalReply reply = call.await(sentAt + HEDGE_NANOS);
    while (reply == null) {
      long now = System.nanoTime();
      long left = stretch(HEDGE_NANOS) - (now - sentAt);
      if (left <= 0) {
        return null;
      }
      reply = call.await(now + Math.min(left, RECHECK_NANOS));
    }
    return reply;
  }

  private static Request overGrpc(WalExecuteRequest request) {
    WalExecuteRequest detached = detach(request);
    return (stub, reply) -> stub.execute(detached, reply);
  }

  /** A copy, because a request that was given up may still be read after the caller has reused its buffer. */
  private static WalExecuteRequest detach(WalExecuteRequest request) {
    WalExecuteRequest.Builder copy = request.toBuilder();
    WalCommand.Builder command = copy.getCommandBuilder();
    if (command.hasAppend()) {
      command.setAppend(copyOf(command.getAppend()));
    } else if (command.hasFragment()) {
      command.getFragmentBuilder().setData(copyOf(command.getFragment().getData()));
    }
    return copy.build();
  }

  private static ByteString copyOf(ByteString bytes) {
    return ByteString.copyFrom(bytes.asReadOnlyByteBuffer());
  }

  WalReply call(Request request, Duration timeout) throws WalException {
    return call(request, null, new Deadline(clock.nanos(), timeout));
  }

  private WalReply call(Request request, @Nullable Streamed first, Deadline deadline) throws WalException {
    // Closing the context cancels the attempts that are still open, which enforces the deadline without a timer.
    try (Context.CancellableContext context = Context.ROOT.withCancellation()) {
      return new Attempts(request, context).run(first, deadline);
    } catch (InterruptedException stopping) {
      throw interrupted();
    }
  }

  private WalException interrupted() {
    Thread.currentThread().interrupt();
    return new WalException(WalException.Kind.UNAVAILABLE,
        "the call to WAL group " + group + " was interrupted");
  }

  private List<Integer> members() {
    return topology.config().walGroup(group).map(WalGroup::members).orElse(List.of());
  }

  /** The attempts of one call; at most one is open per node. */
  private final class Attempts {
    private final Request request;
    private final Context context;
    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
    private final Set<Integer> open = new HashSet<>();
    /** Includes leaders that were hinted at: during a membership change, the leader may not be in the topology's list. */
    private final Set<Integer> candidates = new HashSet<>();
    private final SortedMap<Integer, Outcome> failures = new TreeMap<>();
    private long lastSentNanos = System.nanoTime();
    /** Until the next round, on an idle machine; 0: it is due. */
    private long intervalNanos;

    Attempts(Request request, Context context) {
      this.request = request;
      this.context = context;
    }

    WalReply run(@Nullable Streamed first, Deadline deadline) throws WalException, InterruptedException {
      int known = leader;
      if (first != null) {
        adopt(first, System.nanoTime() + remainingNanos(deadline));
      } else if (known != 0) {
        send(known);
        intervalNanos = HEDGE_NANOS;
      }
      for (long left = remainingNanos(deadline); left > 0; left = remainingNanos(deadline)) {
        Outcome outcome = outcomes.poll(Math.min(Math.min(nanosUntilRound(), left), RECHECK_NANOS),
            TimeUnit.NANOSECONDS);
        if (outcome == null) {
          sendRoundIfDue();
          continue;
        }
        WalReply reply = outcome.reply();
        if (reply != null && reply.getStatus() != WalReply.Status.UNAVAILABLE) {
          leader = outcome.node();
          if (reply.getAcceptsStreams() && !channels.isInProcess()) {
            stream.follow(outcome.node());
          }
          return reply;
        }
        if (candidates.isEmpty()) {
          intervalNanos = 0;
        }
        if (reply != null && reply.getLeader() != 0) {
          candidates.add(reply.getLeader());
        }
        open.remove(outcome.node());
        failures.put(outcome.node(), outcome);
      }
      leader = 0;
      if (first != null) {
        // The connection may be dead without either end knowing.
        stream.disconnect();
      }
      throw new WalException(WalException.Kind.UNAVAILABLE, "WAL group " + group + " " + diagnosis());
    }

    /** Once every member has failed or refused, no slow one is left to spare, and the next leader should be found soon. */
    private long nanosUntilRound() {
      long interval = intervalNanos == 0 ? 0 : stretch(intervalNanos);
      return (open.isEmpty() ? Math.min(interval, RECHECK_NANOS) : interval)
          - (System.nanoTime() - lastSentNanos);
    }

    private void sendRoundIfDue() {
      if (nanosUntilRound() <= 0) {
        candidates.addAll(members());
        candidates.forEach(this::send);
        lastSentNanos = System.nanoTime();
        intervalNanos = ROUND_NANOS;
      }
    }

    /** Keeps waiting for that attempt, so that a leader that is merely slow does not get the request twice. */
    private void adopt(Streamed attempt, long deadline) {
      open.add(attempt.node);
      Thread waiter = Thread.ofVirtual().name("wal-call").start(() -> {
        try {
          WalReply reply = attempt.call.await(deadline);
          outcomes.add(new Outcome(attempt.node, reply, reply == null ? "" : reply.getMessage()));
        } catch (IOException | InterruptedException brokenOrCancelled) {
          outcomes.add(new Outcome(attempt.node, null, ""));
        }
      });
      context.addListener(_ -> waiter.interrupt(), Runnable::run);
    }

    private void send(int node) {
      if (!open.add(node)) {
        return;
      }
      Observer observer = new Observer(node, outcomes);
      try {
        WalServiceStub stub = WalServiceGrpc.newStub(channels.to(node)).withExecutor(Runnable::run);
        context.run(() -> request.send(stub, observer));
      } catch (StatusRuntimeException unknownNode) {
        observer.onError(unknownNode);
      }
    }

    private String diagnosis() {
      if (members().isEmpty()) {
        return "is not in this node's topology";
      }
      StringBuilder details = new StringBuilder();
      SortedSet<Integer> silent = new TreeSet<>(members());
      for (Outcome failure : failures.values()) {
        WalReply reply = failure.reply();
        if (reply != null) {
          silent.remove(failure.node());
        }
        if (!failure.detail().isEmpty()) {
          if (reply != null && reply.getLeader() == failure.node()) {
            return "is unavailable: node " + failure.node() + ": " + failure.detail();
          }
          details.append("; node ").append(failure.node()).append(": ").append(failure.detail());
        }
      }
      String nodes = silent.stream().map(String::valueOf).collect(Collectors.joining(", "));
      return "has no quorum: " + switch (silent.size()) {
        case 0 -> "its members have not elected a leader";
        case 1 -> "node " + nodes + " does not answer";
        default -> "nodes " + nodes + " do not answer";
      } + details;
    }
  }

  private static final class Observer implements StreamObserver<WalReply> {
    private final int node;
    private final Queue<Outcome> outcomes;
    private WalReply reply = WalReply.getDefaultInstance();

    Observer(int node, Queue<Outcome> outcomes) {
      this.node = node;
      this.outcomes = outcomes;
    }

    @Override
    public void onNext(WalReply received) {
      reply = received;
    }

    @Override
    public void onCompleted() {
      outcomes.add(new Outcome(node, reply, reply.getMessage()));
    }

    @Override
    public void onError(Throwable error) {
      Status status = Status.fromThrowable(error);
      if (status.getCode() == Status.Code.PERMISSION_DENIED) {
        // The server knows that this compute node has lost the table.
        onNext(WalReply.newBuilder().setStatus(WalReply.Status.FENCED)
            .setMessage(String.valueOf(status.getDescription())).build());
        onCompleted();
        return;
      }
      boolean refused = status.getCode() == Status.Code.UNAUTHENTICATED;
      outcomes.add(new Outcome(node, null, refused ? String.valueOf(status.getDescription()) : ""));
    }
  }
}
