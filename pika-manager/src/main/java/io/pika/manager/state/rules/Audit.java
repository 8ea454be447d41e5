package io.pika.manager.state.rules;

import io.pika.manager.state.Change;
import io.pika.manager.state.Footprint;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes down beside each change that people ask for who it was, in the same transaction: there is none without the other, whichever
 * manager leads. What was changed is read off the changes themselves, so that a new kind of request is in the log without a word about it.
 */
final class Audit {
  static final long KEPT = 10_000;
  /** With the largest change of attachments, it still fits one transaction. */
  private static final int EVICTED_AT_ONCE = 12;

  private Audit() {}

  static Decision decide(StateView state, Request.Recorded recorded, long nowMs) {
    // A slow request must not reach a new tenant that has taken the name of the author's.
    if (state.tenant(recorded.author().tenant()) == null) {
      return new Decision.Rejected(Tenants.GONE);
    }
    Request request = recorded.request();
    Decision decision = Decider.decide(state, request, nowMs);
    if (!(decision instanceof Decision.Accepted accepted)
        || accepted.changes().isEmpty() && !(request instanceof Request.Note)) {
      return decision;
    }
    Counters counters = state.counters();
    List<Change> changes = new ArrayList<>();
    for (Change change : accepted.changes()) {
      if (change instanceof Change.CountersPut put) {
        counters = put.counters();
      } else {
        changes.add(change);
      }
    }
    long id = counters.nextAudit();
    changes.addAll(append(state, entry(state, recorded, changes, id, nowMs)));
    changes.addFirst(new Change.CountersPut(counters.auditTaken()));
    return new Decision.Accepted(changes, accepted.answer());
  }

  /** The oldest entries make room. If too few can go at once, the new one loses its values, so that the log does not grow. */
  private static List<Change> append(StateView state, AuditRecord entry) {
    List<Change> changes = new ArrayList<>();
    long room = state.budget().auditBytes() - state.access().auditBytes();
    long needed = Footprint.of(entry);
    long freed = 0;
    for (AuditRecord oldest : state.access().oldestAudit(EVICTED_AT_ONCE)) {
      if (oldest.id() > entry.id() - KEPT && needed <= room + freed) {
        break;
      }
      changes.add(new Change.AuditGone(oldest.id()));
      freed += Footprint.of(oldest);
    }
    changes.addFirst(new Change.AuditPut(needed <= Math.max(0, room) + freed
        ? entry
        : new AuditRecord(entry.id(), entry.atMs(), entry.by(), entry.from(), entry.action(), entry.subject(),
            entry.outcome(), new TreeMap<>(), new TreeMap<>(Map.of("values", "omitted: too large")))));
    return changes;
  }

  private static AuditRecord entry(StateView state, Request.Recorded recorded, List<Change> changes, long id,
      long nowMs) {
    Request.Author author = recorded.author();
    if (recorded.request() instanceof Request.Note note) {
      return new AuditRecord(id, nowMs, author.by(), author.from(), note.action(), note.subject(),
          note.outcome(),
          new TreeMap<>(), new TreeMap<>());
    }
    SortedMap<String, String> before = new TreeMap<>();
    SortedMap<String, String> after = new TreeMap<>();
    String subject = "";
    for (Change change : changes) {
      AuditFacts facts = AuditFacts.of(state, change);
      if (subject.isEmpty() || facts.isMoreThan(before, after)) {
        subject = facts.subject();
      }
      before.putAll(facts.before());
      after.putAll(facts.after());
    }
    return new AuditRecord(id, nowMs, author.by(), author.from(), word(recorded.request()), subject,
        AuditRecord.DONE, before, after);
  }

  /** SetPassword is "set-password". */
  private static String word(Request request) {
    if (request instanceof JobRequest.RestoreTable restore) {
      return AuditFacts.word(restore.kind());
    }
    if (request instanceof JobRequest.StartTask start) {
      return AuditFacts.word(start.kind());
    }
    return request.getClass().getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }
}
