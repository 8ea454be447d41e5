package io.pika.manager.jobs.branch;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.NodeRole;
import io.pika.core.model.TableState;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.ReshardProto.ReshardAnswer;
import io.pika.core.rpc.ReshardProto.ReshardAnswer.Phase;
import io.pika.core.rpc.ReshardProto.ReshardOrder;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.rules.Exchanges;
import io.pika.manager.state.rules.Reshards;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One attempt of a reshard: has a gateway copy the table, then stops the table for the copy's last round. The job's end is the exchange. */
public final class ReshardTask {
  private static final String VERIFY = "verify";
  private static final String ATTEMPT = "attempt";
  private static final String SWITCHES = "switches";
  /** Each one that fails has made the clients wait. */
  private static final int MAX_SWITCHES = 8;
  /** Between the hold and the suspend, for the transactions that are running. It doubles with each switch. */
  private static final Duration FIRST_DRAIN = Duration.ofMillis(20);
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(1);
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(10);

  /** Whether the copy is compared with the table before the switch. */
  public enum Verification {
    FULL, NONE
  }

  private final TaskContext context;
  private final Term term;
  private final int source;
  private final long attempt;

  private ReshardTask(TaskContext context) {
    this.context = context;
    this.term = context.term();
    this.source = Integer.parseInt(context.value(Exchanges.REPLACES));
    this.attempt = number(ATTEMPT) + 1;
  }

  /** Until the switch, the new table has the name of the replaced state. It never suspends by itself, and keeps no history. */
  public static JobRequest.RestoreTable order(Term term, TableRecord table, int slots, String keptName,
      Verification verification, Origin origin) {
    JobRequest.Creation copy = new JobRequest.CreateServerlessTable(keptName, slots, table.passwordHash(),
        table.crossSlot(), 0, 0, term.serverless().backends(), origin)
        .with(Reshards.fit(table.asServerless().scaling().resized(table.asServerless().scaling().min(), ""),
            slots), table.details().readConsistency());
    Lineage lineage = new Lineage(Lineage.Kind.BRANCH, table.name(), table.id(),
        table.asServerless().storage().prefix(), 0);
    return new JobRequest.RestoreTable(JobKind.RESHARD_TABLE, copy, lineage,
        Map.of(VERIFY, Boolean.toString(verification == Verification.FULL), TaskState.RESULT + "slots",
            Integer.toString(slots)),
        origin);
  }

  static void run(TaskContext context) throws InterruptedException {
    // A manager that failed during a switch has left the table held.
    context.decide(new IdentityRequest.ReleaseTables(context.job().id()));
    try {
      new ReshardTask(context).copyAndSwitch();
    } catch (StatusRuntimeException retried) {
      context.decide(new IdentityRequest.ReleaseTables(context.job().id()));
      throw retried;
    }
  }

  private long number(String name) {
    return context.value(name).isEmpty() ? 0 : Long.parseLong(context.value(name));
  }

  private void copyAndSwitch() throws InterruptedException {
    requireSource();
    if (number(SWITCHES) >= MAX_SWITCHES) {
      throw new TaskFailure(
          "the switch failed " + MAX_SWITCHES + " times; nothing was changed; "
              + context.job().task().waiting());
    }
    int gateway = gateway();
    context.saveAttempt(ATTEMPT, attempt);
    term.awaitNodes(context.job().version(), TOPOLOGY_WAIT);
    ReshardAnswer answer = poll(gateway, order().setStart(ReshardOrder.Start.newBuilder().setSource(source)
        .setVerify(Boolean.parseBoolean(context.value(VERIFY)))));
    while (answer.getPhase() != Phase.READY) {
      answer = poll(gateway, order());
    }
    // Most of them are copied while the table still serves. The hold then keeps them from changing.
    ExchangeTasks.copyAttachments(context);
    long switches = number(SWITCHES);
    context.saveAttempt(SWITCHES, switches + 1);
    switchOver(gateway, FIRST_DRAIN.multipliedBy(1L << switches));
  }

  private void switchOver(int gateway, Duration drain) throws InterruptedException {
    long started = System.nanoTime();
    context.decide(new IdentityRequest.HoldTables(context.job().id()));
    Thread.sleep(drain);
    context.decide(new ServerlessRequest.SuspendTable(source));
    ExchangeTasks.copyAttachments(context);
    if (!ExchangeTasks.awaitSuspension(term, List.of(source), SWITCH_TIMEOUT)) {
      throw NodeChannels.unavailable("the table did not suspend in time");
    }
    long epoch = ((Decision.Accepted) TaskContext
        .await(term.submit(new IdentityRequest.ReserveEpoch(context.job().id())))).answer();
    ReshardAnswer answer = poll(gateway, order().setFenceEpoch(epoch));
    while (answer.getPhase() != Phase.FINISHED) {
      if (System.nanoTime() - started > SWITCH_TIMEOUT.toNanos()) {
        throw NodeChannels.unavailable("the last changes were not copied in time");
      }
      answer = poll(gateway, order().setFenceEpoch(epoch));
    }
    if (Boolean.parseBoolean(context.value(VERIFY)) && !answer.getVerified()) {
      throw new TaskFailure("the copy was not verified; nothing was changed");
    }
    context.result(Map.of("keys", Long.toString(answer.getDoneKeys()), "verified",
        Boolean.toString(answer.getVerified()), "pauseMs",
        Long.toString(Duration.ofNanos(System.nanoTime() - started).toMillis())));
  }

  private void requireSource() {
    TableRecord table = term.state().table(source);
    if (table == null || table.state() == TableState.DROPPING) {
      throw new TaskFailure("the table was dropped");
    }
  }

  /** Later attempts take the next one. Data nodes serve only in a cluster without gateways. */
  private int gateway() {
    List<NodeRecord> alive = term.state().nodes().stream()
        .filter(node -> node.info().acceptsClients() && term.reports().of(node.id()).isAlive()).toList();
    List<NodeRecord> gateways = alive.stream().filter(node -> node.has(NodeRole.GATEWAY)).toList();
    List<NodeRecord> candidates = gateways.isEmpty() ? alive : gateways;
    if (candidates.isEmpty()) {
      throw NodeChannels.unavailable("no gateway is running");
    }
    return candidates.get(Math.floorMod(context.job().id() + attempt, candidates.size())).id();
  }

  private ReshardOrder.Builder order() {
    return ReshardOrder.newBuilder().setTarget(context.job().subject()).setAttempt(attempt);
  }

  private ReshardAnswer poll(int gateway, ReshardOrder.Builder order) throws InterruptedException {
    OrderAnswer reply = term.orders().question(gateway, Order.newBuilder().setReshard(order), POLL_TIMEOUT);
    requireSource();
    if (reply == null || !reply.hasReshard()) {
      throw NodeChannels.unavailable(reply == null ? "the gateway does not answer" : reply.getRefusal());
    }
    ReshardAnswer answer = reply.getReshard();
    String unit = switch (answer.getPhase()) {
      case COPYING -> "keys copied";
      case VERIFYING -> "keys read to verify";
      case CATCHING_UP, READY -> "keys, catching up";
      case FINISHED -> "keys";
      case INTERRUPTED -> throw NodeChannels.unavailable(answer.getError());
      case FAILED, UNRECOGNIZED -> throw new TaskFailure(answer.getError() + "; nothing was changed");
    };
    context.progress(Math.min(answer.getDoneKeys(), answer.getTotalKeys()), answer.getTotalKeys(), unit);
    return answer;
  }
}
