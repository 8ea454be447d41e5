package io.pika.node.backup;

import io.pika.node.backup.CommitStep.Commit;
import io.pika.node.backup.CommitStep.Decide;
import io.pika.node.backup.CommitStep.Discard;
import io.pika.node.backup.CommitStep.Forget;
import io.pika.node.backup.CommitStep.Prepare;
import io.pika.node.transaction.protocol.TransactionId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the latest consistent cut within the records of a point-in-time restore. Leaders' clocks differ, so these can include a step of a
 * transaction without its cause. It replays the steps, and lets each wait for its causes: DECIDE for all PREPAREs, COMMIT for DECIDE, and
 * FORGET for all COMMITs. A slot ends before its first record that still waits. One thread.
 */
final class ArchiveCut {
  /** An older step does not wait. Its cause was lost in a failover without acks, and the table has continued without it. */
  static final long MAX_CLOCK_SKEW_MS = 30_000;
  private static final int MAX_WAITING = 500_000;

  record LoggedSteps(int slot, long index, long timeMs, List<CommitStep> steps) {}

  private record InSlot(TransactionId id, int slot) {}

  private final long settledMs;
  /** By slot. No queue is empty. */
  private final Map<Integer, Queue<LoggedSteps>> waiting = new TreeMap<>();
  private final Map<Integer, Prepare> prepared = new HashMap<>();
  private final Set<InSlot> decided = new HashSet<>();
  private final Set<InSlot> discarded = new HashSet<>();
  private int waitingCount;

  ArchiveCut(long atMs) {
    settledMs = atMs - MAX_CLOCK_SKEW_MS;
  }

  /** Takes a step without waiting. The rows of the backup's image enter this way. */
  void apply(int slot, CommitStep step) {
    switch (step) {
      case Prepare prepare -> prepared.put(slot, prepare);
      case Decide decide -> {
        decided.add(new InSlot(decide.id(), slot));
        decide.participants().forEach(each -> discarded.remove(new InSlot(decide.id(), each)));
      }
      case Commit _ -> prepared.remove(slot);
      case Discard _ -> {
        Prepare row = prepared.remove(slot);
        if (row != null && !isDecided(row)) {
          discarded.add(new InSlot(row.id(), slot));
        }
      }
      case Forget forget -> decided.remove(new InSlot(forget.id(), slot));
    }
  }

  /** Each slot's records must come in order. */
  void add(LoggedSteps record) {
    waiting.computeIfAbsent(record.slot, _ -> new ArrayDeque<>()).add(record);
    waitingCount++;
  }

  /** Frees the memory of the records that no longer wait. */
  void advance() {
    advance(MAX_WAITING);
  }

  /** Returns the index of the first record to leave out, for each slot that must end early. */
  Map<Integer, Long> finish() {
    advance(0);
    Map<Integer, Long> ends = new TreeMap<>();
    waiting.forEach((slot, records) -> ends.put(slot, records.element().index));
    return ends;
  }

  private void advance(int maxWaiting) {
    takeReady();
    while (waitingCount > maxWaiting) {
      Optional<LoggedSteps> settled = heads().stream().filter(record -> record.timeMs < settledMs)
          .min(Comparator.comparingLong(LoggedSteps::timeMs));
      if (settled.isEmpty()) {
        return;
      }
      take(settled.get());
      takeReady();
    }
  }

  private void takeReady() {
    int before;
    do {
      before = waitingCount;
      for (LoggedSteps record : heads()) {
        if (record.steps.stream().allMatch(step -> isReady(record.slot, step))) {
          take(record);
        }
      }
    } while (waitingCount < before);
  }

  private List<LoggedSteps> heads() {
    return waiting.values().stream().map(Queue::element).toList();
  }

  private void take(LoggedSteps head) {
    head.steps.forEach(step -> apply(head.slot, step));
    waiting.computeIfPresent(head.slot, (_, records) -> {
      records.remove();
      return records.isEmpty() ? null : records;
    });
    waitingCount--;
  }

  private boolean isReady(int slot, CommitStep step) {
    return switch (step) {
      case Prepare _,Discard _ -> true;
      case Decide decide -> decide.participants().stream().allMatch(each -> hasPrepared(decide.id(), each));
      case Commit _ -> !prepared.containsKey(slot) || isDecided(prepared.get(slot));
      case Forget forget -> !prepared.containsValue(new Prepare(forget.id(), slot));
    };
  }

  private boolean hasPrepared(TransactionId id, int slot) {
    Prepare row = prepared.get(slot);
    return (row != null && row.id().equals(id))
        || discarded.contains(new InSlot(id, slot));
  }

  private boolean isDecided(Prepare row) {
    return decided.contains(new InSlot(row.id(), row.primary()));
  }
}
