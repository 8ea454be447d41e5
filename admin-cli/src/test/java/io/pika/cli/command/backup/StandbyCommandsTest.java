package io.pika.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.api.FakeManager;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StandbyCommandsTest {
  private static final String UNREADABLE = """
      {"role": "standby", "source": "old", "lossless": false, "tablesBehind": 0, "tablesUnreadable": 1,
       "unreadable": [{"table": "quiet", "reason": "a.delta is missing"}]}""";

  private final FakeManager manager;
  private final Path checkout;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  StandbyCommandsTest(@TempDir Path checkout) throws IOException {
    this.checkout = checkout;
    this.manager = new FakeManager();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  @Test
  void statusAndPromoteNameAnUnreadableTable() {
    manager.answer("GET /standby", 200, UNREADABLE).answer("POST /standby/promote", 200, UNREADABLE);
    assertThat(run("standby", "status")).isZero();
    assertThat(err.toString()).contains("quiet cannot be read: a.delta is missing");

    assertThat(run("standby", "promote", "--accept-loss")).isEqualTo(ExitCode.FAILED);
    assertThat(out.toString()).contains("accepts writes, but some tables cannot be read");
    assertThat(err.toString()).contains("quiet cannot be read");
  }

  @Test
  void aPromotionWithoutSomeTablesFails() {
    manager.answer("POST /standby/promote", 200, """
        {"lossless": false, "tablesBehind": 1, "behind": [{"table": "shop", "reason": "it is late"}]}""");
    assertThat(run("standby", "promote", "--accept-loss")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("shop: it is late");
  }

  @Test
  void aPromotionThatLosesOnlyTheLastWritesSucceeds() {
    manager.answer("POST /standby/promote", 200, """
        {"lossless": false, "tablesBehind": 1, "completeUntil": "2027-01-15T08:00:00Z", "error": ""}""");
    assertThat(run("standby", "promote", "--accept-loss")).isZero();
    assertThat(out.toString()).contains("writes after 2027-01-15T08:00:00Z may be missing");
  }

  @Test
  void aFenceThatIsNotConfirmedDoesNotClaimToRefuseWrites() {
    manager.answer("POST /standby/fence", 200, "{\"role\": \"fenced\", \"lossless\": false}");
    assertThat(run("standby", "fence")).isZero();
    assertThat(out.toString()).contains("may still accept writes").doesNotContain("refuse");
  }

  private int run(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return new InProcessCli(Map.of("PIKA_MANAGER", manager.url()), checkout, out, err).run(arguments);
  }
}
