package io.pika.manager.plan;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Request.Loss;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.Decider;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Plays a story line by line and writes down what comes of it. */
final class PlannerStory {
  private final ClusterState state = new ClusterState();
  private final Map<Integer, Observed> observed = new TreeMap<>();
  private final StringBuilder told = new StringBuilder();
  private Planner.Rules rules = new Planner.Rules(1, Planner.DefaultTable.UNWANTED);
  private List<HandOver> ordered = List.of();
  private List<TwinsWanted> twins = List.of();
  private final Map<TwinsWanted, TwinsSaid> said = new HashMap<>();
  private long nowMs;

  private PlannerStory() {}

  static String tell(String story) {
    PlannerStory play = new PlannerStory();
    play.request(new Request.FoundCluster("c"));
    story.lines().filter(line -> !line.startsWith(">")).forEach(play::line);
    return play.told.toString();
  }

  private void line(String line) {
    told.append(line).append('\n');
    if (line.isBlank() || line.startsWith("#")) {
      return;
    }
    String[] words = line.split(" ");
    switch (words[0]) {
      case "rules" -> rules = new Planner.Rules(Integer.parseInt(words[1]),
          words[2].equals("default") ? Planner.DefaultTable.WANTED : Planner.DefaultTable.UNWANTED);
      case "node" -> node(words[1], 0);
      case "restarted" -> node(words[1], ++nowMs);
      case "alive", "suspect", "dead" -> health(words[0], words[1]);
      case "applied" -> observed.computeIfPresent(Integer.parseInt(words[1]),
          (id, seen) -> new Observed(seen.health(), seen.silentMs(), state.counters().topologyVersion(),
              seen.purged(), seen.leaseIsOver(), seen.replicas()));
      case "unswept" -> observed.put(Integer.parseInt(words[1]),
          new Observed(Health.ALIVE, 0, 0, Set.of(), false, Map.of(), List.of(), true, 0));
      case "lags" -> lags(words);
      case "elect" -> elect(id(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3]));
      case "set" -> request(new JobRequest.SetReplication(id(words[1]),
          new Replication(Integer.parseInt(words[2]),
              words[3].equals("majority") ? Acks.MAJORITY : Acks.of(Integer.parseInt(words[3]))),
          Origin.MANAGER));
      case "purged" -> observed.computeIfPresent(Integer.parseInt(words[1]), (id, seen) -> {
        Set<Integer> purged = new HashSet<>(seen.purged());
        purged.add(Integer.parseInt(words[2]));
        return new Observed(seen.health(), seen.silentMs(), seen.appliedVersion(), purged,
            seen.leaseIsOver());
      });
      case "create" -> request(
          new JobRequest.CreateTable(words[1], Integer.parseInt(words[2]), "", CrossSlot.REFUSE,
              words.length > 3
                  ? new Replication(Integer.parseInt(words[3]), Acks.MAJORITY)
                  : Replication.NONE,
              Origin.MANAGER));
      case "drop" -> request(new JobRequest.DropTable(id(words[1]), Origin.MANAGER));
      case "rename" -> request(new JobRequest.RenameTable(id(words[1]), words[2], Origin.MANAGER));
      case "block" -> request(new JobRequest.BlockTable(id(words[1]), Origin.MANAGER));
      case "remove" -> request(new JobRequest.RemoveNode(Integer.parseInt(words[1]),
          words.length > 2 ? Loss.ACCEPTED : Loss.REFUSED, Origin.MANAGER));
      case "move" -> request(new JobRequest.MoveSlots(JobKind.MOVE_SLOTS, id(words[1]), words[1],
          List.of(new Move(id(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3]),
              Integer.parseInt(words[4]), Integer.parseInt(words[5]),
              Move.Part.valueOf(words[6].toUpperCase(Locale.ROOT)))),
          Origin.MANAGER));
      case "send" -> send(words[1], Integer.parseInt(words[2]));
      case "drain" ->
        request(new JobRequest.DrainNode(Integer.parseInt(words[1]), List.of(), Origin.MANAGER));
      case "restart" -> request(new JobRequest.RestartNode(Integer.parseInt(words[1]), Origin.MANAGER));
      case "replace" -> replace(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
      case "undrain" -> request(new Request.UndrainNode(Integer.parseInt(words[1])));
      case "pause", "resume", "cancel" -> request(new Request.HoldJob(Long.parseLong(words[1]),
          Request.Hold.valueOf(words[0].toUpperCase(Locale.ROOT))));
      case "double" -> request(new JobRequest.DoubleSlots(id(words[1]), Origin.MANAGER));
      case "makes", "fails" -> makesTwins(Integer.parseInt(words[1]), words[0].equals("makes"));
      case "hands" -> handOver(Integer.parseInt(words[1]));
      case "plan" -> plan();
      case "earlier" -> say(Objects.requireNonNull(state.table(words[1])).earlier().stream()
          .map(each -> each.from() + "-" + each.to() + " " + each.counting())
          .collect(Collectors.joining(", ")));
      case "nodes" -> say(state.nodes().stream().map(known -> String.valueOf(known.id()))
          .collect(Collectors.joining(" ")));
      case "tables" -> state.tables().values().forEach(table -> say(text(table)));
      default -> throw new IllegalArgumentException("a story has no line " + line);
    }
  }

  /** What leader, of table, says: nodes that are not in step, of all its slots or as in 4:8-15; none: all are. */
  private void lags(String[] words) {
    int table = id(words[2]);
    List<Observed.Behind> behind = Arrays.stream(words).skip(3)
        .map(PlannerStory::behind).toList();
    observed.computeIfPresent(Integer.parseInt(words[1]), (id, seen) -> new Observed(seen.health(),
        seen.silentMs(), seen.appliedVersion(), seen.purged(), seen.leaseIsOver(), Map.of(table, behind)));
  }

  /** An operator wants a node to lead all of a table. */
  private void send(String table, int node) {
    TableRecord known = state.table(table);
    if (known != null) {
      request(new JobRequest.MoveSlots(JobKind.MOVE_SLOTS, known.id(), table,
          Moves.chosen(known, slot -> true, 0, node), Origin.MANAGER));
    }
  }

  private static Observed.Behind behind(String word) {
    String[] parts = word.split("[:-]");
    return parts.length == 1
        ? new Observed.Behind(0, Table.MAX_SLOTS, Integer.parseInt(word))
        : new Observed.Behind(Integer.parseInt(parts[1]), Integer.parseInt(parts[2]),
            Integer.parseInt(parts[0]));
  }

  /** Leader from is deposed, and to leads its slots. */
  private void elect(int table, int from, int to) {
    request(new LeadershipRequest.Depose(from, 0));
    TableRecord known = state.table(table);
    request(new LeadershipRequest.Elect(table, known == null
        ? List.of()
        : known.ranges().stream()
            .filter(range -> range.leader() == from)
            .map(range -> new LeadershipRequest.Elected(range.from(), range.to(),
                range.epoch() + 1, to, List.of(new Request.Voter(to, 0))))
            .toList()));
  }

  private void replace(int node, int successor) {
    request(new JobRequest.ReplaceNode(node, successor,
        Draining.plan(state.tables().values(), List.of(), node, successor), Origin.MANAGER));
  }

  /** The node has let go of all that it was asked for last. */
  private void handOver(int node) {
    ordered.stream().filter(order -> order.leader().node() == node).forEach(order -> request(
        new LeadershipRequest.HandOver(order.table(), order.slots(), order.epoch(), order.leader(),
            order.heir())));
  }

  /** The node has the new slots that it was asked for last, or says that it cannot. */
  private void makesTwins(int node, boolean makes) {
    for (TwinsWanted order : twins) {
      if (order.node() == node) {
        Map<Integer, TwinsSaid.Whole> whole = IntStream.rangeClosed(order.from(), order.to()).boxed()
            .filter(slot -> makes && order.closedVersion() > 0)
            .collect(Collectors.toMap(slot -> slot, slot -> new TwinsSaid.Whole(1, slot, 0)));
        said.put(order, new TwinsSaid(makes, whole, makes ? "" : "begins anew"));
      }
    }
  }

  /** What nodes say, as of now. */
  private Observations observations() {
    return new Observations() {
      @Override
      public Observed of(int node) {
        return observed.getOrDefault(node, new Observed(Health.DEAD, 0, 0, Set.of(), true));
      }

      @Override
      public @Nullable TwinsSaid twins(TwinsWanted wanted) {
        return said.get(wanted);
      }
    };
  }

  private void node(String id, long process) {
    int number = Integer.parseInt(id);
    request(
        new Request.RegisterNode(new NodeInfo(0, "host" + id, 1, 2, 3, ""), "", "store" + id, "1", process));
    observed.put(number, new Observed(Health.ALIVE, 0, 0, Set.of(), false));
  }

  private void health(String word, String id) {
    observed.computeIfPresent(Integer.parseInt(id),
        (number, seen) -> new Observed(Health.valueOf(word.toUpperCase(Locale.ROOT)),
            word.equals("alive") ? 0 : 42_000, seen.appliedVersion(), seen.purged(),
            !word.equals("alive")));
  }

  private int id(String name) {
    TableRecord table = state.table(name);
    return table == null ? -1 : table.id();
  }

  private void request(Request request) {
    switch (Decider.decide(state, request, ++nowMs)) {
      case Decision.Accepted accepted -> evolve(accepted.changes());
      case Decision.Rejected rejected -> say("refused: " + rejected.refusal().message());
    }
  }

  /** As the loop does: what changes the topology takes the next version. */
  private void evolve(List<Change> changes) {
    io.pika.manager.state.Draft draft = new io.pika.manager.state.Draft(state);
    draft.add(changes);
    draft.changes().forEach(state::evolve);
  }

  private void plan() {
    Plan plan = Planner.plan(state, state.runningJobs(), id -> state.tables().tailMap(id, false).values(),
        observations(), rules);
    twins = plan.twins();
    plan.waiting().forEach((job, text) -> say("job " + job + " " + text));
    ordered = plan.handOvers();
    ordered.forEach(order -> say("node " + order.leader().node() + " is to hand over "
        + order.slots().stream()
            .map(slots -> slots.from() + "-" + slots.to()).collect(Collectors.joining(" "))
        + " to node "
        + order.heir().node()));
    plan.restarts().forEach(told -> say("node " + told.node() + " is to end"));
    if (plan.steps().isEmpty() && plan.waiting().isEmpty() && ordered.isEmpty()) {
      say("nothing");
    }
    for (Request step : plan.steps()) {
      say(text(step));
      request(step);
    }
  }

  private static String text(Request step) {
    return switch (step) {
      case Step.PlaceTable place -> "job " + place.job() + " places " + text(place.ranges());
      case Step.MakeReady ready -> "job " + ready.job() + " makes the table ready";
      case Step.FinishJob finish -> "job " + finish.job() + " is done";
      case Step.RemoveTable remove -> "job " + remove.job() + " removes the table";
      case Step.ForgetNode forget -> "job " + forget.job() + " forgets the node";
      case Step.ReplaceRanges replace -> "job " + replace.job() + " moves " + replace.moves().stream()
          .map(move -> "table " + move.table() + " to " + text(move.ranges()))
          .collect(Collectors.joining("; "));
      case Step.Reshape reshape -> "job " + reshape.job() + " makes "
          + text(reshape.changes().stream().map(Step.Reshaped::after).toList());
      case Step.SettleReplicas settle -> "job " + settle.job() + " counts on it";
      case Step.EndEvacuation end -> "job " + end.job() + " has made all replicas anew";
      case Step.EndReshape end -> "job " + end.job() + " has as many replicas as asked for";
      case Step.CloseSlots close -> "job " + close.job() + " closes " + cuts(close.origins());
      case Step.AddSlots add -> "job " + add.job() + " splits " + cuts(add.origins());
      case Step.EndDoubling end -> "job " + end.job() + " is over";
      case Step.MoreMoves more -> "job " + more.job() + " goes on with " + more.moves().stream()
          .map(move -> move.from() + "-" + move.to() + " from " + move.source() + " to " + move.target())
          .collect(Collectors.joining(", "));
      case Step.NodeIsBack back -> "job " + back.job() + " has the node back";
      case Step.EndMoves end ->
        "job " + end.job() + " is over" + (end.leftOver().isEmpty() ? "" : ": " + end.leftOver());
      case Request.CreateDefaultTable create -> "creates the table default";
      default -> step.toString();
    };
  }

  private static String cuts(List<Step.Cut> origins) {
    return text(origins.stream().map(Step.Cut::range).toList());
  }

  private static String text(TableRecord table) {
    return table.id() + " " + table.name() + " " + table.state() + (table.blocked() ? " blocked " : " ")
        + text(table.ranges());
  }

  private static String text(List<SlotRange> ranges) {
    return ranges.stream()
        .map(range -> range.from() + "-" + range.to() + "@" + range.leader()
            + (range.isReplicated() ? range.replicas().toString().replace(" ", "") : "")
            + (range.learners().isEmpty() ? "" : "learning" + range.learners().toString().replace(" ", ""))
            + "/"
            + range.epoch())
        .collect(Collectors.joining(" "));
  }

  private void say(String text) {
    told.append("> ").append(text.strip()).append('\n');
  }
}
