package io.pika.manager.monitoring.history;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.SlotRange;
import io.pika.manager.monitoring.history.Look.Seen;
import io.pika.manager.monitoring.history.Occurrence.Kind;
import io.pika.manager.plan.Alert.Severity;
import io.pika.manager.plan.Health;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.state.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What has happened between two looks at the cluster, in words for people. */
final class Comparison {
  private final Look before;
  private final Look now;
  private final List<Occurrence> found = new ArrayList<>();

  private Comparison(Look before, Look now) {
    this.before = before;
    this.now = now;
  }

  static List<Occurrence> of(Look before, Look now) {
    Comparison comparison = new Comparison(before, now);
    comparison.compareNodes();
    comparison.compareLeaders();
    comparison.compareRaftTerms();
    comparison.compareJobs();
    return comparison.found;
  }

  private void compareNodes() {
    now.nodes().forEach((id, seen) -> {
      Occurrence occurrence = ofNode(before.nodes().get(id), seen);
      if (occurrence != null) {
        found.add(occurrence.ofNode(id));
      }
    });
    before.nodes().forEach((id, seen) -> {
      if (!now.nodes().containsKey(id)) {
        found.add(Occurrence.of(Kind.NODE_REMOVED, Severity.INFO, seen.name() + " was removed").ofNode(id));
      }
    });
  }

  private static @Nullable Occurrence ofNode(@Nullable Seen before, Seen now) {
    if (before == null) {
      return Occurrence.of(Kind.NODE_JOINED, Severity.INFO, now.name() + " has joined the cluster");
    }
    if (now.health() == Health.DEAD && before.health() != Health.DEAD) {
      return Occurrence.of(Kind.NODE_DEAD, Severity.ERROR,
          now.name() + " is dead: no heartbeat for " + seconds(now.silentMs()));
    }
    if (now.health() == Health.ALIVE && before.health() == Health.DEAD) {
      return Occurrence.of(Kind.NODE_BACK, Severity.INFO,
          now.name() + " is back after " + seconds(before.silentMs()));
    }
    return now.node().startedAtMs() == before.node().startedAtMs()
        ? null
        : Occurrence.of(Kind.NODE_RESTARTED, Severity.INFO, now.name() + " was restarted");
  }

  private static String seconds(long ms) {
    return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
  }

  /** Slots that went from one node to others because it was gone. */
  private static final class Failover {
    private final SortedSet<String> tables = new TreeSet<>();
    private final SortedMap<Integer, Integer> slots = new TreeMap<>();
  }

  private void compareLeaders() {
    SortedMap<Integer, Failover> failovers = new TreeMap<>();
    now.replicated().forEach((id, table) -> {
      TableRecord known = before.replicated().get(id);
      if (known != null && known.ranges() != table.ranges() && !table.replication().isRaft()) {
        compareLeaders(known.ranges(), table, failovers);
      }
    });
    failovers.forEach((node, failover) -> found.add(ofFailover(node, failover)));
  }

  private void compareLeaders(List<SlotRange> earlier, TableRecord table,
      SortedMap<Integer, Failover> failovers) {
    for (SlotRange was : earlier) {
      for (SlotRange is : table.ranges()) {
        int slots = Math.min(was.to(), is.to()) - Math.max(was.from(), is.from()) + 1;
        if (slots > 0 && was.leader() != is.leader() && isGone(was.leader())) {
          Failover failover = failovers.computeIfAbsent(was.leader(), node -> new Failover());
          failover.tables.add(table.name());
          failover.slots.merge(is.leader(), slots, Integer::sum);
        }
      }
    }
  }

  /** Silent, or another process by now; whoever is well was asked to let go, and a job tells of that. */
  private boolean isGone(int node) {
    Seen was = before.nodes().get(node);
    Seen is = now.nodes().get(node);
    return was == null || is == null || is.health() != Health.ALIVE || was.health() != Health.ALIVE
        || was.node().startedAtMs() != is.node().startedAtMs();
  }

  /** Without a leader since the node's last word at most. */
  private Occurrence ofFailover(int node, Failover failover) {
    int slots = failover.slots.values().stream().mapToInt(Integer::intValue).sum();
    Seen was = before.nodes().get(node);
    Seen is = now.nodes().get(node);
    long silentMs = Math.max(was == null ? 0 : was.silentMs(), is == null ? 0 : is.silentMs());
    String leaders = String.join(", ", failover.slots.entrySet().stream()
        .map(each -> each.getValue() + " to node " + each.getKey()).toList());
    String text = Plural.of(slots, "slot") + " failed over from node " + node + " after at most "
        + seconds(silentMs) + " without a leader: " + leaders;
    Occurrence occurrence = Occurrence.of(Kind.FAILOVER, Severity.WARNING, text).ofNode(node);
    return failover.tables.size() == 1 ? occurrence.ofTable(failover.tables.getFirst()) : occurrence;
  }

  private void compareRaftTerms() {
    Map<Integer, SlotRange> earlier = newestByRaftGroup(before);
    newestByRaftGroup(now).forEach((group, range) -> {
      SlotRange was = earlier.get(group);
      if (was != null && term(was) > 0 && term(range) > term(was)) {
        found
            .add(Occurrence
                .of(Kind.FAILOVER, Severity.INFO, "raft group " + group + " elected node " + range.leader()
                    + " in term " + term(range) + "; the previous leader was node " + was.leader())
                .ofNode(was.leader()));
      }
    });
  }

  private static Map<Integer, SlotRange> newestByRaftGroup(Look look) {
    Map<Integer, SlotRange> newest = new TreeMap<>();
    look.replicated().values().stream().flatMap(table -> table.ranges().stream()).filter(SlotRange::isRaft)
        .forEach(range -> newest.merge(range.asRaft().group().id(), range,
            (one, other) -> term(one) >= term(other) ? one : other));
    return newest;
  }

  private static long term(SlotRange range) {
    return RaftEpoch.term(range.epoch());
  }

  private void compareJobs() {
    long newest = before.jobs().isEmpty() ? 0 : before.jobs().lastKey();
    now.jobs().forEach((id, job) -> {
      JobRecord known = before.jobs().get(id);
      if (!job.isRunning() && (known == null ? id > newest : known.isRunning())) {
        found.add(ofJob(job));
      }
    });
  }

  private static Occurrence ofJob(JobRecord job) {
    String what = job.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + job.name();
    Occurrence occurrence = job.status() == JobStatus.FAILED
        ? Occurrence.of(Kind.JOB_FAILED, Severity.ERROR, what + " has failed: " + job.error())
        : job.status() == JobStatus.CANCELLED
            ? Occurrence.of(Kind.JOB_DONE, Severity.INFO, what + " was cancelled")
            : Occurrence.of(done(job.kind()), Severity.INFO,
                what + " is done" + (job.origin().reason().isEmpty() ? "" : ": " + job.origin().reason()));
    Occurrence ofJob = occurrence.ofJob(job.id()).ofTenant(job.origin().owner().tenant());
    return job.kind().isAboutATable() ? ofJob.ofTable(job.name()) : ofJob.ofNode(job.subject());
  }

  private static Kind done(JobKind kind) {
    if (kind == JobKind.CREATE_TABLE || (kind.restoresTable() && kind != JobKind.RESHARD_TABLE)) {
      return Kind.TABLE_CREATED;
    }
    return kind == JobKind.DROP_TABLE ? Kind.TABLE_DROPPED : Kind.JOB_DONE;
  }
}
