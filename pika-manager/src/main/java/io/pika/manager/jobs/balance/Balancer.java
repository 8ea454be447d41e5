package io.pika.manager.jobs.balance;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.SlotLoadOrder;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.plan.Placement;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** Measures the tables that have a policy, and runs one job at a time for them. Stores nothing: a new manager counts rounds from zero. */
public final class Balancer implements Workers.Work<String> {
  private static final Duration SPLIT_KEY_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration JOB_TIMEOUT = Duration.ofMinutes(10);

  private final Duration interval;

  public Balancer(Duration interval) {
    this.interval = interval;
  }

  @Override
  public Set<String> due(Term term) {
    return term.state().balancedTables().isEmpty() ? Set.of() : Set.of("tables");
  }

  @Override
  public void attempt(Term term, String item) throws InterruptedException {
    Map<Integer, Damper> dampers = new HashMap<>();
    while (true) {
      dampers.keySet().retainAll(term.state().balancedTables());
      for (int id : term.state().balancedTables()) {
        TableRecord table = term.state().table(id);
        if (table != null && table.state() == TableState.READY && isCalm(term, table)) {
          balance(term, table, dampers.computeIfAbsent(id, _ -> new Damper()));
        }
      }
      Thread.sleep(interval);
    }
  }

  /** Repairs and the operator's jobs come first. */
  private static boolean isCalm(Term term, TableRecord table) {
    return !term.reports().isOverloaded() && term.state().runningJobs().stream()
        .noneMatch(job -> job.kind().canBeHeld() || job.kind().isAboutANode() || job.subject() == table.id())
        && table.ranges().stream().flatMap(range -> range.replicas().stream()).distinct()
            .allMatch(node -> term.reports().of(node).isAlive());
  }

  private static void balance(Term term, TableRecord table, Damper damper) throws InterruptedException {
    TableLoad load = TableLoad.ask(term, table.table());
    if (!load.covers(table.table())) {
      return;
    }
    SortedMap<Integer, String> zones = new TreeMap<>();
    Placement.candidates(term.state(), term.reports()::of)
        .forEach(node -> zones.put(node.node(), node.zone()));
    Optional<Proposal> chosen = damper.choose(new BalancePlanner(table, load, zones).plan());
    if (chosen.isPresent()) {
      Optional<Request> request = request(term, table, chosen.get());
      if (request.isEmpty() || !run(term, request.get())) {
        damper.backOff();
      }
    }
  }

  private static boolean run(Term term, Request request) throws InterruptedException {
    try {
      JobRecord job = term.submit(request).get() instanceof Decision.Accepted accepted
          ? term.controller().await(accepted.answer(), JOB_TIMEOUT)
          : null;
      return job != null && job.status() == JobStatus.DONE;
    } catch (ExecutionException storeUnavailable) {
      return false;
    }
  }

  private static Optional<Request> request(Term term, TableRecord table, Proposal proposal)
      throws InterruptedException {
    Origin origin = Origin.because(proposal.reason());
    return switch (proposal) {
      case Proposal.Relocate move ->
        Optional
            .of(new JobRequest.MoveSlots(JobKind.MOVE_SLOTS, table.id(), table.name(), move.moves(), origin));
      case Proposal.Merge merge ->
        Optional.of(new JobRequest.ChangeRanges(table.id(), merge.merge(), origin));
      case Proposal.Split split -> splitKey(term, table.table(), split.slot()).map(
          key -> new JobRequest.ChangeRanges(table.id(),
              new RangeChange.Split(key, KeyRanges.Boundary.AUTOMATIC), origin));
    };
  }

  private static Optional<Bytes> splitKey(Term term, Table table, int slot) throws InterruptedException {
    return Optional.ofNullable(term.orders().question(table.range(slot).leader(),
        Order.newBuilder().setSlotLoad(SlotLoadOrder.newBuilder().setTable(table.id()).setSplitSlot(slot)),
        SPLIT_KEY_TIMEOUT))
        .map(answer -> KeyRanges.boundaryFor(answer.getSlotLoad().getSplitKey().toByteArray()))
        .filter(key -> key.size() > 0);
  }
}
