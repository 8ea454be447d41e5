package io.pika.manager.state.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.state.ClusterState;
import io.pika.manager.state.Draft;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The log is as long as it may be, and no longer. */
final class AuditTest {
  @Test
  void theOldestEntryGoesWithTheNewest() {
    ClusterState state = new ClusterState();
    Request note = new Request.Recorded(new Request.Note("accept-loss", "table shop", AuditRecord.DONE),
        new Request.Author("ann", "10.0.0.7"));
    for (int i = 0; i < Audit.KEPT + 10; i++) {
      Draft draft = new Draft(state);
      draft.add(((Decision.Accepted) Decider.decide(draft, note, i)).changes());
      draft.changes().forEach(state::evolve);
    }
    List<AuditRecord> kept = List.copyOf(state.access().audit(Long.MAX_VALUE));
    assertThat(kept).hasSize((int) Audit.KEPT);
    assertThat(kept.getFirst().id()).isEqualTo(Audit.KEPT + 10);
    assertThat(kept.getLast().id()).isEqualTo(11);
  }

  @Test
  void whatOneTransactionDecidesHasNumbersOfItsOwn() {
    ClusterState state = new ClusterState();
    Draft draft = new Draft(state);
    for (String name : List.of("a", "b")) {
      Request create = new Request.CreateToken(name, Role.VIEWER, name, 0);
      draft.add(((Decision.Accepted) Decider.decide(draft,
          new Request.Recorded(create, Request.Author.MANAGER), 5)).changes());
    }
    draft.changes().forEach(state::evolve);
    assertThat(state.access().audit(Long.MAX_VALUE)).extracting(AuditRecord::subject).containsExactly(
        "token b",
        "token a");
    assertThat(state.tokens()).extracting(TokenRecord::id).containsExactly(1, 2);
  }
}
