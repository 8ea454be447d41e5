package io.pika.tests.bank;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.tests.bank.Transfer.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BankCheckerTest {
  @Test
  void aTransferWithAnUnknownOutcomeMayBeAppliedOrNot() {
    assertThatCode(() -> {
      check(Outcome.UNKNOWN, 0, 0);
      check(Outcome.UNKNOWN, -5, 5, "t");
    }).doesNotThrowAnyException();
  }

  @Test
  void lostRepeatedAbortedAndPartialTransfersAreCaught() {
    assertThatThrownBy(() -> check(Outcome.COMMITTED, 0, 0)).hasMessageContaining("missing");
    assertThatThrownBy(() -> check(Outcome.COMMITTED, -10, 10, "t", "t")).hasMessageContaining("only once");
    assertThatThrownBy(() -> check(Outcome.ABORTED, -5, 5, "t")).hasMessageContaining("the applied");
    assertThatThrownBy(() -> check(Outcome.UNKNOWN, -5, 0, "t")).hasMessageContaining("balances");
    assertThatThrownBy(() -> check(Outcome.UNKNOWN, -5, 5)).hasMessageContaining("balances");
  }

  @Test
  void tornAndStaleAuditsAreCaught() {
    assertThatThrownBy(() -> BankChecker.checkAudit(0, List.of(-5L, 0L), 1)).hasMessageContaining("total");
    assertThatThrownBy(() -> BankChecker.checkAudit(1, List.of(0L, 0L), 0))
        .hasMessageContaining("an audit saw");
  }

  private static void check(Outcome outcome, long from, long to, String... journal) {
    BankChecker checker = new BankChecker();
    checker.record(new Transfer("t", "from", "to", "journal", 5), outcome);
    checker.checkEnd(Map.of("from", from, "to", to), List.of(journal));
  }
}
