package io.pika.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
  @Test
  void onlyLargeRequestsAreRefusedAndOnlyUntilAReplyMakesRoom() {
    RequestBudget budget = new RequestBudget(8000);
    Request large = Request.of("SET", "a", "x".repeat(10_000));
    List<Reply> replies = new ArrayList<>();
    ReplySink first = Objects.requireNonNull(budget.admit(large, replies::add));
    assertThat(budget.admit(large, replies::add)).isNull();
    assertThat(budget.admit(Request.of("RENAME", "a", "b"), replies::add)).isNotNull();
    first.reply(Reply.OK);
    assertThat(budget.admit(large, replies::add)).isNotNull();
    assertThat(replies).containsExactly(TransactionErrors.OVERLOADED, Reply.OK);
  }
}
