package io.pika.manager.jobs.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Lets a table's proposal through only after it has been made in several rounds in a row. */
final class Damper {
  static final int ROUNDS = 3;
  /** A pause in the load should not undo its splits. */
  static final int MERGE_ROUNDS = 20;
  /** Added after a failure. */
  static final int BACK_OFF_ROUNDS = 60;

  private final Map<String, Integer> rounds = new HashMap<>();
  private String lastSubject = "";

  /** Takes the proposals of one round, most urgent first. */
  Optional<Proposal> choose(List<Proposal> proposals) {
    Set<String> subjects = proposals.stream().map(Proposal::subject).collect(Collectors.toSet());
    rounds.keySet().retainAll(subjects);
    subjects.forEach(subject -> rounds.merge(subject, 1, Integer::sum));
    Optional<Proposal> chosen = proposals.stream().filter(this::isDue).findFirst();
    chosen.ifPresent(proposal -> {
      lastSubject = proposal.subject();
      rounds.remove(lastSubject);
    });
    return chosen;
  }

  private boolean isDue(Proposal proposal) {
    return rounds.getOrDefault(proposal.subject(),
        0) >= (proposal instanceof Proposal.Merge ? MERGE_ROUNDS : ROUNDS);
  }

  /** The proposal that was chosen last could not be carried out. */
  void backOff() {
    rounds.put(lastSubject, -BACK_OFF_ROUNDS);
  }
}
