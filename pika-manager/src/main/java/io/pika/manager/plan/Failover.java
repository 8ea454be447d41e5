package io.pika.manager.plan;

import io.pika.core.model.Acks;
import io.pika.core.model.SlotRange;
import io.pika.manager.plan.Ballot.Answer;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Who has lost the leadership of its slots, whom to ask for positions, and who leads next. See
 * docs/internals/replication.md. Looks at tables with several replicas only.
 */
public final class Failover {
  /** From a registration, or from the begin of a term. */
  private static final long COMING_MS = 2_000;

  private final StateView state;
  private final Collection<TableRecord> tables;
  private final Observations observations;
  private final Ballot ballot;
  private final Overrides overrides;
  private final List<Request> steps = new ArrayList<>();
  private final SortedMap<Integer, List<Asked>> asks = new TreeMap<>();
  private final SortedSet<Integer> unfenced = new TreeSet<>();
  private final SortedSet<Integer> leaders = new TreeSet<>();
  private final List<Stuck> stuck = new ArrayList<>();
  private final Set<String> alarms = new HashSet<>();

  /** Slots of a table, and the epoch that their next leader will have. */
  public record Asked(int table, int from, int to, long epoch) {}

  /** What an operator has said, for a while. */
  public interface Overrides {
    /** Go on although so many nodes are gone at once. */
    boolean brakeIsOff();

    /** Elect from what answers there are, although acknowledged writes may be lost by it. */
    boolean acceptsLoss(int table);
  }

  /** Slots that nobody leads, and why not yet. */
  public record Stuck(int table, int from, int to, String why) {}

  /**
   * What to do.
   *
   * @param steps to be decided, in this order
   * @param asks orders to nodes, each about as many slots as there are
   * @param unfenced nodes that must not get a lease: they may take for theirs what is being given to others
   * @param stuck for people; empty when every slot has a leader
   * @param brake why leaders that are gone are not replaced; null: they are
   * @param leaders nodes that lead slots with several replicas, and whose leases have to be watched
   * @param alarms replicas with one position and different contents
   */
  public record Outcome(List<Request> steps, SortedMap<Integer, List<Asked>> asks,
      SortedSet<Integer> unfenced,
      List<Stuck> stuck, @Nullable String brake, SortedSet<Integer> leaders, Set<String> alarms) {
    public static final Outcome NOTHING = new Outcome(List.of(), new TreeMap<>(), new TreeSet<>(), List.of(),
        null, new TreeSet<>(), Set.of());

    /** Every slot has a leader that has not lost its lease. */
    public boolean isCalm() {
      return steps.isEmpty() && asks.isEmpty() && stuck.isEmpty() && brake == null;
    }
  }

  private Failover(StateView state, Collection<TableRecord> tables, Observations observations, Ballot ballot,
      Overrides overrides) {
    this.state = state;
    this.tables = tables;
    this.observations = observations;
    this.ballot = ballot;
    this.overrides = overrides;
  }

  public static Outcome plan(StateView state, Collection<TableRecord> replicated, Observations observations,
      Ballot ballot, Overrides overrides) {
    // Raft groups elect their own leaders.
    List<TableRecord> tables = replicated.stream().filter(table -> !table.replication().isRaft()).toList();
    if (tables.isEmpty()) {
      return Outcome.NOTHING;
    }
    Failover failover = new Failover(state, tables, observations, ballot, overrides);
    failover.vacate();
    String brake = failover.depose();
    failover.findUnfenced();
    tables.forEach(failover::elect);
    return new Outcome(List.copyOf(failover.steps), failover.asks, failover.unfenced,
        List.copyOf(failover.stuck),
        brake, failover.leaders, Set.copyOf(failover.alarms));
  }

  /** What a leader has let go of for a heir that nobody has decided about: whoever ordered it may be gone. */
  private void vacate() {
    for (NodeRecord node : state.nodes()) {
      if (ballot.owesAnAnswer(node.id())) {
        continue;
      }
      for (Observed.LetGo letGo : observations.of(node.id()).letGo()) {
        TableRecord table = state.table(letGo.table());
        if (table != null && table.ranges().stream().anyMatch(range -> range.leader() == node.id()
            && range.epoch() + 1 == letGo.epoch() && range.from() <= letGo.to() && letGo.from() <= range.to()
            && !Elections.isContested(state, range))) {
          steps.add(new LeadershipRequest.Vacate(table.id(),
              List.of(new LeadershipRequest.SlotSpan(letGo.from(), letGo.to())),
              letGo.epoch(), new Request.Voter(node.id(), node.startedAtMs())));
        }
      }
    }
  }

  /** Leaders whose lease is over. When most nodes are gone at once, it is more likely that the manager is cut off. */
  private @Nullable String depose() {
    SortedSet<Integer> holders = new TreeSet<>();
    SortedSet<Integer> lost = new TreeSet<>();
    for (TableRecord table : tables) {
      for (SlotRange range : table.ranges()) {
        if (range.isReplicated()) {
          holders.addAll(range.replicas());
        }
        if (range.isReplicated() && !Elections.isContested(state, range)) {
          leaders.add(range.leader());
        }
      }
    }
    leaders.stream().filter(leader -> observations.of(leader).leaseIsOver()).forEach(lost::add);
    long gone = holders.stream().filter(node -> !observations.of(node).isAlive()).count();
    if (!lost.isEmpty() && gone > Math.max(1, holders.size() / 2) && !overrides.brakeIsOff()) {
      return gone + " of " + holders.size()
          + " nodes with replicas are unreachable: failover is paused until some return or an operator "
          + "releases it";
    }
    for (int node : lost) {
      NodeRecord known = state.node(node);
      if (known != null) {
        steps.add(new LeadershipRequest.Depose(node, known.startedAtMs()));
      }
    }
    return null;
  }

  /** A deposed process may have a lease again when it has no slots of before any more, or has promised to let go of them. */
  private void findUnfenced() {
    for (TableRecord table : tables) {
      for (SlotRange range : table.ranges()) {
        NodeRecord leader = state.node(range.leader());
        if (leader != null && Elections.isContested(state, range) && Elections.believesToLead(leader, range)
            && !hasPromised(leader, table, range)) {
          unfenced.add(leader.id());
        }
      }
    }
  }

  private boolean hasPromised(NodeRecord node, TableRecord table, SlotRange range) {
    for (int slot = range.from(); slot <= range.to(); slot++) {
      Answer answer = ballot.answer(node.id(), node.startedAtMs(), table.id(), slot, range.epoch() + 1);
      if (answer == null || answer.refused()) {
        return false;
      }
    }
    return true;
  }

  private void elect(TableRecord table) {
    List<LeadershipRequest.Elected> elected = new ArrayList<>();
    for (SlotRange range : table.ranges()) {
      if (Elections.isContested(state, range)) {
        ask(table, range);
        elect(table, range, elected);
      }
    }
    if (!elected.isEmpty()) {
      steps.add(new LeadershipRequest.Elect(table.id(), elected));
    }
  }

  private void ask(TableRecord table, SlotRange range) {
    long epoch = range.epoch() + 1;
    for (int replica : range.replicas()) {
      NodeRecord node = state.node(replica);
      if (node == null || !ballot.canBeAsked(replica, node.startedAtMs())) {
        continue;
      }
      int from = -1;
      for (int slot = range.from(); slot <= range.to() + 1; slot++) {
        boolean unanswered = slot <= range.to()
            && ballot.answer(replica, node.startedAtMs(), table.id(), slot, epoch) == null;
        if (unanswered && from < 0) {
          from = slot;
        } else if (!unanswered && from >= 0) {
          asks.computeIfAbsent(replica, id -> new ArrayList<>())
              .add(new Asked(table.id(), from, slot - 1, epoch));
          from = -1;
        }
      }
    }
  }

  private void elect(TableRecord table, SlotRange range, List<LeadershipRequest.Elected> elected) {
    int from = range.from();
    Verdict before = verdict(table, range, from);
    for (int slot = range.from() + 1; slot <= range.to() + 1; slot++) {
      Verdict verdict = slot > range.to() ? null : verdict(table, range, slot);
      if (before.equals(verdict)) {
        continue;
      }
      switch (before) {
        case Verdict.Leads leads -> elected
            .add(new LeadershipRequest.Elected(from, slot - 1, range.epoch() + 1, leads.node(),
                leads.voters()));
        case Verdict.Waits waits -> stuck.add(new Stuck(table.id(), from, slot - 1, waits.why()));
      }
      from = slot;
      if (verdict != null) {
        before = verdict;
      }
    }
  }

  /** Of one slot. */
  private sealed interface Verdict {
    record Leads(int node, List<Request.Voter> voters) implements Verdict {}

    record Waits(String why) implements Verdict {}
  }

  /**
   * Any record that was acknowledged is on n + 1 of the r replicas that count, so in one of any r - n answers. When nothing was
   * promised, one is enough.
   */
  private static int needed(PreviousConfiguration promise) {
    int counting = promise.counting().size();
    int followers = promise.acks().needed(counting);
    return followers == 0 ? 1 : counting - followers;
  }

  /** By what writes of a slot may have been acknowledged: the newest, and what the leader may still go by. */
  private static List<PreviousConfiguration> promises(TableRecord table, SlotRange range, int slot) {
    List<PreviousConfiguration> promises = new ArrayList<>();
    promises.add(new PreviousConfiguration(slot, slot, PreviousConfiguration.counting(range),
        table.replication().acks()));
    table.earlier().stream().filter(earlier -> earlier.isOf(slot)).forEach(promises::add);
    return promises;
  }

  /** A replica that has answered, and counts. */
  private record Vote(Request.Voter voter, Answer answer) {
    int node() {
      return voter.node();
    }
  }

  private Verdict verdict(TableRecord table, SlotRange range, int slot) {
    // One that has come back although it is being removed has the data.
    if (Elections.isAbandoned(state, table, range.part(slot, slot))
        && PreviousConfiguration.counting(range).stream()
            .noneMatch(node -> observations.of(node).isAlive())) {
      return salvage(table, range, slot);
    }
    List<PreviousConfiguration> promises = promises(table, range, slot);
    List<Vote> votes = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    boolean owed = false;
    for (int replica : range.replicas()) {
      NodeRecord node = state.node(replica);
      if (node == null || promises.stream().noneMatch(promise -> promise.counting().contains(replica))) {
        continue;
      }
      Answer answer = ballot.answer(replica, node.startedAtMs(), table.id(), slot, range.epoch() + 1);
      owed |= answer == null && isWorthWaitingFor(node, table);
      if (answer != null && answer.counts()) {
        votes.add(new Vote(new Request.Voter(replica, node.startedAtMs()), answer));
      } else {
        missing.add(String.valueOf(replica));
      }
    }
    compareContents(table, slot, votes);
    if (votes.isEmpty() || !areEnough(votes, promises) && !overrides.acceptsLoss(table.id())) {
      int needed = promises.stream().mapToInt(Failover::needed).max().orElseThrow();
      return new Verdict.Waits(votes.size() + " of " + needed + " required replicas responded; missing: node"
          + (missing.size() == 1 ? " " : "s ") + String.join(", ", missing));
    }
    return owed
        ? new Verdict.Waits("waiting briefly for the other replicas")
        : choose(table, votes, promises);
  }

  /** Of an abandoned slot: the learner that has most, or else a node on which it begins empty. */
  private Verdict salvage(TableRecord table, SlotRange range, int slot) {
    List<Vote> votes = new ArrayList<>();
    for (int learner : range.learners()) {
      NodeRecord node = state.node(learner);
      if (node == null || node.leaving()) {
        continue;
      }
      Answer answer = ballot.answer(learner, node.startedAtMs(), table.id(), slot, range.epoch() + 1);
      if (answer == null || answer.refused() || observations.of(learner).leaseIsOver()) {
        return new Verdict.Waits("waiting for node " + learner + ", which has the only remaining replica");
      }
      if (answer.counts()) {
        votes.add(new Vote(new Request.Voter(learner, node.startedAtMs()), answer));
      }
    }
    if (!votes.isEmpty()) {
      return new Verdict.Leads(highest(votes).node(), votes.stream().map(Vote::voter).toList());
    }
    // Not a learner: half of a copy is not empty.
    List<Placement.Candidate> others = Placement.candidates(state, observations).stream()
        .filter(candidate -> !range.replicas().contains(candidate.node())
            && !observations.of(candidate.node()).leaseIsOver())
        .toList();
    return Placement.swept(others, table, observations).stream()
        .min(Comparator.comparingLong(Placement.Candidate::load))
        .<Verdict>map(candidate -> new Verdict.Leads(candidate.node(), List.of()))
        .orElse(new Verdict.Waits(others.isEmpty()
            ? "their nodes were removed; add a node to recreate them empty"
            : "waiting for a node to delete its old slots of the table"));
  }

  /** Where one answer is enough, also one that is about to be connected: it may be the only one that has the newest writes. */
  private boolean isWorthWaitingFor(NodeRecord node, TableRecord table) {
    Observed observed = observations.of(node.id());
    boolean isComing = !hasAcks(table) && !observed.serves() && observed.silentMs() < COMING_MS;
    return !observed.leaseIsOver()
        && (isComing || ballot.owesAnAnswer(node.id()) || ballot.canBeAsked(node.id(), node.startedAtMs()));
  }

  private static boolean hasAcks(TableRecord table) {
    return !table.replication().acks().equals(Acks.NONE);
  }

  private static boolean areEnough(List<Vote> votes, List<PreviousConfiguration> promises) {
    return promises.stream().allMatch(promise -> votes.stream()
        .filter(vote -> promise.counting().contains(vote.node())).count() >= needed(promise));
  }

  /** One without a lease would be deposed at once, and elected again: with a full disk it never gets one. */
  private Verdict choose(TableRecord table, List<Vote> votes, List<PreviousConfiguration> promises) {
    Vote highest = highest(votes);
    List<Vote> able = votes.stream().filter(vote -> !observations.of(vote.node()).leaseIsOver()).toList();
    if (!able.isEmpty()) {
      Vote best = highest(able);
      // Without acks, what one has alone may have been acknowledged: it is waited for while it is there.
      boolean mayPassOver = hasAcks(table) || votes.stream()
          .noneMatch(vote -> vote.answer.isAbove(best.answer) && observations.of(vote.node()).isAlive());
      if (!highest.answer.isAbove(best.answer) || mayPassOver && areEnough(able, promises)
          || overrides.acceptsLoss(table.id())) {
        return new Verdict.Leads(best.node(), votes.stream().map(Vote::voter).toList());
      }
    }
    return new Verdict.Waits("node " + highest.node() + " has the newest records, but no lease; see its log");
  }

  /** The first of them. */
  private static Vote highest(List<Vote> votes) {
    return votes.stream().reduce((one, next) -> next.answer.isAbove(one.answer) ? next : one).orElseThrow();
  }

  private void compareContents(TableRecord table, int slot, List<Vote> votes) {
    for (int i = 1; i < votes.size(); i++) {
      Vote one = highest(votes.subList(0, i));
      Vote other = votes.get(i);
      if (!one.answer.isAbove(other.answer) && !other.answer.isAbove(one.answer)
          && one.answer.digest() != other.answer.digest()) {
        alarms.add("nodes " + one.node() + " and " + other.node()
            + " have different contents at one position of slot " + slot + " of table " + table.name());
      }
    }
  }
}
