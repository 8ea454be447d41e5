package io.pika.node.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.StoredUser;
import io.pika.node.acl.User;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PatternBudgetsTest {
  private static final int NOISY = 10;
  private static final int NOISY_SIBLING = 11;
  private static final int QUIET = 20;
  private static final String PATTERN = "*" + "a".repeat(500) + "b";
  /** Matches after about 750,000 steps. */
  private static final String NAME = "a".repeat(2000) + "b";

  private long nowMs;
  private final PatternBudgets budgets = new PatternBudgets(table -> table / 10, () -> nowMs);

  private static boolean match(String pattern, String name, IntConsumer budget) {
    return new Glob(Bytes.of(pattern).array()).surelyMatches(Bytes.of(name).array(), budget);
  }

  @Test
  void tablesOfATenantShareOneBucketThatRefills() {
    assertThat(match(PATTERN, NAME, budgets.forRequest(NOISY))).isTrue();
    assertThat(match(PATTERN, NAME, budgets.forRequest(NOISY))).isTrue();
    assertThatThrownBy(() -> match(PATTERN, NAME, budgets.forRequest(NOISY_SIBLING)))
        .isInstanceOf(RefusalException.class);

    assertThat(match("news.*", "news.sport", budgets.forRequest(NOISY))).isTrue();
    assertThat(match(PATTERN, NAME, budgets.forRequest(QUIET))).isTrue();
    nowMs += 100;
    assertThat(match(PATTERN, NAME, budgets.forRequest(NOISY))).isTrue();
  }

  @Test
  void aRequestThatWastesABurstBlocksCostlyMatchesForTwoSeconds() {
    assertThatThrownBy(() -> match(PATTERN, "a".repeat(20_000), budgets.forRequest(NOISY)))
        .isInstanceOf(RefusalException.class);
    nowMs += 1900;
    assertThatThrownBy(() -> match(PATTERN, NAME, budgets.forRequest(NOISY)))
        .isInstanceOf(RefusalException.class);
    assertThat(match("news.*", "news.sport", budgets.forRequest(NOISY))).isTrue();
    nowMs += 200;
    assertThat(match(PATTERN, NAME, budgets.forRequest(NOISY))).isTrue();
  }

  @Test
  void theDefaultTenantIsLimitedPerRequestOnly() {
    assertThat(IntStream.range(0, 100).allMatch(_ -> match(PATTERN, NAME, budgets.forRequest(0)))).isTrue();

    IntConsumer request = budgets.forRequest(0);
    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(_ -> match(PATTERN, NAME, request)))
        .isInstanceOf(RefusalException.class);
  }

  @Test
  void runsOfStarsAreCounted() {
    String stars = "*".repeat(5000);
    for (String pattern : List.of(stars, "a" + stars, stars + "b")) {
      assertThatThrownBy(() -> match(pattern, "a", Glob.budget(1000))).isInstanceOf(RefusalException.class);
    }
  }

  @Test
  void anAclCheckBeyondTheBudgetDenies() {
    User user = User
        .of(new StoredUser(true, true, List.of(), List.of(Bytes.of("+@all"), Bytes.of("~" + PATTERN))))
        .within(() -> budgets.forRequest(NOISY));

    assertThat(user.denial(Request.of("GET", NAME))).isNull();
    assertThat(user.denial(Request.of("MGET", NAME, NAME, NAME))).isNotNull();
  }
}
