package io.pika.tests.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.tests.bank.Transfer.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Compares what clients were told with what the table holds. Accounts start at 0 and may be overdrawn. Thread-safe. */
final class BankChecker {
  private final Map<Transfer, Outcome> outcomes = new ConcurrentHashMap<>();
  private final AtomicLong committed = new AtomicLong();

  void record(Transfer transfer, Outcome outcome) {
    outcomes.put(transfer, outcome);
    if (outcome == Outcome.COMMITTED) {
      committed.incrementAndGet();
    }
  }

  long committed() {
    return committed.get();
  }

  long count(Outcome outcome) {
    return outcomes.values().stream().filter(outcome::equals).count();
  }

  /** @param committedBefore transfers that were acknowledged before the audit was sent */
  static void checkAudit(long committedBefore, List<Long> balances, long journalEntries) {
    assertThat(balances.stream().mapToLong(Long::longValue).sum()).as("the total of %s", balances).isZero();
    assertThat(journalEntries).as("transfers that an audit saw").isGreaterThanOrEqualTo(committedBefore);
  }

  /** @param journal the entries of all journals, read together with the balances */
  void checkEnd(Map<String, Long> balances, List<String> journal) {
    Set<String> applied = new HashSet<>();
    journal.forEach(id -> assertThat(applied.add(id)).as("transfer %s was applied only once", id).isTrue());
    Map<String, Long> expected = new HashMap<>(balances);
    expected.replaceAll((_, _) -> 0L);
    outcomes.forEach((transfer, outcome) -> {
      if (applied.remove(transfer.id())) {
        assertThat(outcome).as("the outcome of the applied %s", transfer).isNotEqualTo(Outcome.ABORTED);
        expected.merge(transfer.from(), -transfer.amount(), Long::sum);
        expected.merge(transfer.to(), transfer.amount(), Long::sum);
      } else {
        assertThat(outcome).as("the outcome of the missing %s", transfer).isNotEqualTo(Outcome.COMMITTED);
      }
    });
    assertThat(applied).as("transfers that nobody sent").isEmpty();
    assertThat(balances).as("balances according to the journal").isEqualTo(expected);
  }
}
