package io.pika.node.control;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.pika.core.rate.Backoff;
import io.pika.core.rpc.Greeting;
import io.pika.core.rpc.HandOverOrder;
import io.pika.core.rpc.NodeWord;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.PositionsAnswer;
import io.pika.core.rpc.PositionsOrder;
import io.pika.core.rpc.SlotLoadAnswer;
import io.pika.core.rpc.SlotLoadOrder;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.rpc.TwinsOrder;
import io.pika.core.rpc.WithdrawAnswer;
import io.pika.core.rpc.WithdrawOrder;
import io.pika.core.settings.HostPort;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.control.reshard.ReshardCommands;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The line on which the manager's orders come: kept open while the node is registered, opened anew when it breaks or heartbeats go
 * to another manager. One thread, one order after the other; but hand-overs, new slots and people's questions, which take their
 * time, have threads of their own, so that no election waits for them.
 */
final class ControlStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlStream.class);
  private static final long TICK_MS = 500;
  private static final long RESTING_TICK_MS = 2_000;
  private static final long ANSWER_MS = 2_000;
  private static final Backoff RECONNECT_MS = new Backoff(50, 1_000);
  /** A manager waits for an answer, or sends the same order again: more than these are from nobody. */
  private static final int MOST_ASIDE = 4;
  /** Who asked for more has given up by the time that they would be answered. */
  private static final int MOST_QUESTIONS = 16;
  private static final int MAX_BACKUP_POLLS = 128;

  private final ManagerClient manager;
  private final Membership membership;
  private final IdentityKeeper identity;
  private final Positions positions;
  private final PeerLeaseGrants backing;
  private final long startedAtMs;
  private final ExecutorService handOvers = oneThread("hand-over", MOST_ASIDE);
  private final ExecutorService twinOrders = oneThread("twin-orders", MOST_ASIDE);
  private final ExecutorService measurements = oneThread("slot-load", MOST_QUESTIONS);
  private final ExecutorService asked = oneThread("question", MOST_QUESTIONS);
  /** The manager sends far fewer at a time. */
  private final ExecutorService commands = new ThreadPoolExecutor(0, 128, 10, TimeUnit.SECONDS,
      new SynchronousQueue<>(), Thread.ofVirtual().name("console-batch").factory(),
      new ThreadPoolExecutor.DiscardPolicy());
  private final ExecutorService backupPolls = new ThreadPoolExecutor(0, MAX_BACKUP_POLLS, 10,
      TimeUnit.SECONDS, new SynchronousQueue<>(), Thread.ofVirtual().name("backup-poll").factory(),
      new ThreadPoolExecutor.DiscardPolicy());
  /** Null: nothing is served yet. */
  private volatile @Nullable LeadershipTransfer handOver;
  private volatile @Nullable SlotSplits twins;
  private volatile Function<SlotLoadOrder, SlotLoadAnswer> loads = _ -> SlotLoadAnswer.getDefaultInstance();
  private volatile @Nullable Questions questions;
  private volatile @Nullable BackupCommands backups;
  private volatile @Nullable ReshardCommands reshards;
  private volatile Consumer<Ending> ending = how -> {};
  private volatile boolean stopped;
  private @Nullable Thread thread;

  ControlStream(ManagerClient manager, Membership membership, IdentityKeeper identity, Positions positions,
      PeerLeaseGrants backing, long startedAtMs) {
    this.manager = manager;
    this.membership = membership;
    this.identity = identity;
    this.positions = positions;
    this.backing = backing;
    this.startedAtMs = startedAtMs;
  }

  synchronized void start() {
    if (thread == null) {
      thread = Thread.ofPlatform().daemon().name("orders").start(this::run);
    }
  }

  /** From now on slots are served that may be handed over. */
  void serving(LeadershipTransfer served, SlotSplits maker) {
    handOver = served;
    twins = maker;
  }

  /** From now on people can ask. */
  void answering(Questions answered) {
    questions = answered;
  }

  void reportLoads(Function<SlotLoadOrder, SlotLoadAnswer> source) {
    loads = source;
  }

  void serveBackups(BackupCommands service) {
    backups = service;
  }

  void serveReshards(ReshardCommands service) {
    reshards = service;
  }

  /** Told when the process is to end; may be told again. */
  void ending(Consumer<Ending> end) {
    ending = end;
  }

  private static ExecutorService oneThread(String name, int mostWaiting) {
    return new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(mostWaiting),
        Thread.ofVirtual().name(name).factory(), new ThreadPoolExecutor.DiscardPolicy());
  }

  private void run() {
    long pauseMs = RECONNECT_MS.first();
    try {
      while (!stopped) {
        boolean worked = membership.isRegistered() && tryToAttend();
        pauseMs = worked ? RECONNECT_MS.first() : RECONNECT_MS.next(pauseMs);
        Thread.sleep(pauseMs);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryToAttend() throws InterruptedException {
    try {
      return attend();
    } catch (RuntimeException | OutOfMemoryError failure) {
      LOG.error("the control stream from the manager failed; reconnecting", failure);
      return false;
    }
  }

  /** Returns when the line is broken. Whether an order had come. */
  private boolean attend() throws InterruptedException {
    HostPort address = manager.address();
    BlockingClientCall<NodeWord, Order> line = manager.attend();
    boolean ordered = false;
    try {
      write(line, NodeWord.newBuilder().setGreeting(greeting()));
      while (!stopped && address.equals(manager.address())) {
        Order order;
        try {
          order = line.read(membership.isResting() ? RESTING_TICK_MS : TICK_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException quiet) {
          continue;
        }
        if (order == null) {
          return ordered;
        }
        ordered = true;
        switch (order.getOrderCase()) {
          case END -> ending.accept(order.getEnd().getAgain() ? Ending.RESTARTED : Ending.REMOVED);
          case HAND_OVER -> handOvers.execute(() -> carryOut(line, order));
          case BACKUP, RESHARD -> backupPolls.execute(() -> carryOut(line, order));
          case SLOT_LOAD -> measurements.execute(() -> carryOut(line, order));
          case TWINS -> twinOrders.execute(() -> carryOut(line, order));
          case COMMANDS -> commands.execute(() -> carryOut(line, order));
          case SLOW_LOG, HOT_KEYS, BIG_KEYS -> asked.execute(() -> carryOut(line, order));
          case POSITIONS, WITHDRAW, ORDER_NOT_SET ->
            write(line, NodeWord.newBuilder().setAnswer(answer(order)));
        }
      }
    } catch (StatusException broken) {
      LOG.debug("the control stream from {} ended; reconnecting: {}", address, broken.getStatus());
    } catch (TimeoutException slow) {
      LOG.warn("the manager at {} is not reading the control stream; reconnecting", address);
    } finally {
      line.cancel("no longer read", null);
    }
    return ordered;
  }

  private static void write(BlockingClientCall<NodeWord, Order> line, NodeWord.Builder word)
      throws InterruptedException, StatusException, TimeoutException {
    synchronized (line) {
      line.write(word.build(), ANSWER_MS, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * On a thread of its own. An answer that does not arrive is given again when the order comes again; heartbeats, too, say what was let
   * go.
   */
  private void carryOut(BlockingClientCall<NodeWord, Order> line, Order order) {
    try {
      write(line, NodeWord.newBuilder().setAnswer(answer(order)));
    } catch (StatusException | TimeoutException lost) {
      LOG.info("cannot send the reply to {} to the manager: {}", order.getOrderCase(), lost.getMessage());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private Greeting greeting() {
    NodeIdentity self = identity.identity();
    return Greeting.newBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId())
        .setStoreId(self.storeId()).setStartedAtMs(startedAtMs).setSeen(membership.seen()).build();
  }

  private OrderAnswer answer(Order order) throws InterruptedException {
    OrderAnswer.Builder answer = OrderAnswer.newBuilder().setId(order.getId());
    return switch (order.getOrderCase()) {
      case POSITIONS -> answer(order.getPositions(), answer);
      case WITHDRAW -> answer.setWithdraw(withdraw(order.getWithdraw())).build();
      case HAND_OVER -> answer(order.getHandOver(), answer);
      case BACKUP -> {
        BackupCommands service = backups;
        yield service == null
            ? answer.setRefusal("the node is still starting").build()
            : answer.setBackup(service.poll(order.getBackup())).build();
      }
      case RESHARD -> {
        ReshardCommands service = reshards;
        yield service == null
            ? answer.setRefusal("the node is still starting").build()
            : answer.setReshard(service.poll(order.getReshard())).build();
      }
      case TWINS -> answer(order.getTwins(), answer);
      case SLOW_LOG, HOT_KEYS, BIG_KEYS, SLOT_LOAD, COMMANDS -> answerPeople(order, answer);
      case END, ORDER_NOT_SET ->
        answer.setRefusal("this node's version does not support the command").build();
    };
  }

  private WithdrawAnswer withdraw(WithdrawOrder order) {
    Long agoMs = backing.withdraw(order.getNode(), order.getForMs());
    return agoMs == null
        ? WithdrawAnswer.getDefaultInstance()
        : WithdrawAnswer.newBuilder().setBacked(true).setAgoMs(agoMs).build();
  }

  private OrderAnswer answer(HandOverOrder order, OrderAnswer.Builder answer) throws InterruptedException {
    LeadershipTransfer served = handOver;
    if (served == null) {
      return answer.setRefusal("the node is still starting").build();
    }
    try {
      return answer.setHandOver(served.run(order)).build();
    } catch (RuntimeException failure) {
      LOG.error("a leadership transfer failed", failure);
      return answer.setRefusal("internal error, see the node's log").build();
    }
  }

  private OrderAnswer answerPeople(Order order, OrderAnswer.Builder answer) throws InterruptedException {
    Questions answered = questions;
    if (answered == null) {
      return answer.setRefusal("the node is still starting").build();
    }
    try {
      if (order.hasSlowLog()) {
        answer.setSlowLog(answered.slowLog(order.getSlowLog()));
      } else if (order.hasCommands()) {
        answer.setCommands(answered.commands(order.getCommands()));
      } else if (order.hasSlotLoad()) {
        answer.setSlotLoad(loads.apply(order.getSlotLoad()));
      } else if (order.hasHotKeys()) {
        answer.setHotKeys(answered.hotKeys(order.getHotKeys()));
      } else {
        answer.setBigKeys(answered.bigKeys(order.getBigKeys()));
      }
      return answer.build();
    } catch (RuntimeException failure) {
      LOG.error("a query from the manager failed", failure);
      return answer.setRefusal("internal error, see the node's log").build();
    }
  }

  private OrderAnswer answer(TwinsOrder order, OrderAnswer.Builder answer) throws InterruptedException {
    SlotSplits maker = twins;
    if (maker == null) {
      return answer.setRefusal("the node is still starting").build();
    }
    try {
      return answer.setTwins(maker.run(order)).build();
    } catch (RuntimeException failure) {
      LOG.error("a slot split failed", failure);
      return answer.setRefusal("internal error, see the node's log").build();
    }
  }

  private OrderAnswer answer(PositionsOrder order, OrderAnswer.Builder answer) {
    PositionsAnswer.Builder found = PositionsAnswer.newBuilder();
    try {
      for (SlotsAsked asked : order.getSlotsList()) {
        for (int slot = asked.getFrom(); slot <= asked.getTo(); slot++) {
          found.addPositions(positions.promise(asked.getTable(), slot, asked.getEpoch()));
        }
      }
      return answer.setPositions(found).build();
    } catch (Positions.UnknownTableException notYet) {
      return answer.setRefusal(String.valueOf(notYet.getMessage())).build();
    } catch (RuntimeException failure) {
      LOG.error("a command from the manager failed", failure);
      return answer.setRefusal("internal error, see the node's log").build();
    }
  }

  @Override
  public synchronized void close() {
    stopped = true;
    handOvers.shutdownNow();
    asked.shutdownNow();
    measurements.shutdownNow();
    backupPolls.shutdownNow();
    commands.shutdownNow();
    twinOrders.shutdownNow();
    if (thread != null) {
      thread.interrupt();
    }
  }
}
