package io.pika.cli.command.job;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobCommandsTest {
  private static final String HELD_MOVE = """
      {"id": 7, "kind": "move", "table": "shop", "status": "running", "waiting": "", "steps": [],
       "slots": {"done": 21, "total": 64},
       "heldBack": [{"nodeId": 2, "work": "full-sync", "reason": "clients", "cpuPercent": 5},
                    {"nodeId": 1, "work": "copy", "reason": "rate-limit", "bytesPerSecond": 1000}]}""";

  private final FakeManager manager;
  private final Path checkout;
  private final StringWriter output = new StringWriter();

  JobCommandsTest(@TempDir Path checkout) throws IOException {
    this.checkout = checkout;
    this.manager = new FakeManager();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  @Test
  void showSaysWhereAndWhyAJobIsHeldBack() {
    manager.answer("GET /jobs/7", 200, HELD_MOVE);

    assertThat(run("job", "show", "7")).isZero();
    assertThat(output.toString()).contains("21 of 64 slots", "held back on node 2 for its clients",
        "held back on node 1 by repl-copy-rate");
  }

  @Test
  void preferSendsThePriority() {
    manager.answer("POST /jobs/7/priority", 200, HELD_MOVE);

    assertThat(run("job", "prefer", "7", "speed")).isZero();
    assertThat(manager.asked).containsExactly("POST /api/v1/jobs/7/priority {\"priority\":\"speed\"}");
    assertThat(output.toString()).contains("move shop now prefers speed");
  }

  @Test
  void preferReportsARefusal() {
    manager.answer("POST /jobs/7/priority", 409,
        "{\"code\": \"job_over\", \"message\": \"job 7 has ended\"}");

    assertThat(run("job", "prefer", "7", "speed")).isEqualTo(ExitCode.REFUSED);
    assertThat(output.toString()).contains("job 7 has ended").doesNotContain("now prefers");
  }

  @ParameterizedTest
  @CsvSource({"cancelled, was cancelled", "failed, failed: no room", "abandoned, was abandoned"})
  void onlyAJobThatIsDoneSucceeds(String status, String message) {
    manager.answer("GET /jobs/7", 200, job("running", "")).answer("GET /jobs/7?wait=1", 200, job(status, ""))
        .answer("POST /tables/shop/backups", 200, job(status, ""));

    assertThat(run("job", "watch", "7")).isEqualTo(ExitCode.FAILED);
    assertThat(run("backup", "create", "shop")).isEqualTo(ExitCode.FAILED);
    assertThat(run("backup", "create", "shop", "--no-wait")).isEqualTo(ExitCode.FAILED);
    assertThat(output.toString().lines().filter(line -> line.contains(message))).hasSize(3);
  }

  @Test
  void aJobThatHasVanishedHasAnUnknownOutcome() {
    manager.answer("POST /tables/shop/backups", 202, job("running", ""));

    assertThat(run("backup", "create", "shop")).isEqualTo(ExitCode.FAILED);
    assertThat(output.toString()).contains("the outcome of job 7 is unknown");
  }

  @Test
  void aChangeWarnsOfNodesThatHaveNotConfirmedIt() {
    manager.answer("POST /tables/shop/block", 200, job("done", "\"unconfirmed\": \"2\""));

    assertThat(run("table", "set", "shop", "--blocked")).isZero();
    assertThat(output.toString()).contains("2 nodes did not confirm");
  }

  @Test
  void setDoesNotClaimAChangeThatItHasNotWaitedFor() {
    manager.answer("PUT /tables/shop/replication", 202, job("running", ""))
        .answer("PUT /tables/shop/eviction", 200, "{}");

    assertThat(run("table", "set", "shop", "--replicas", "3", "--eviction", "noeviction", "--no-wait"))
        .isZero();
    assertThat(output.toString()).contains("3 replicas once job 7 is done");
  }

  @Test
  void resetSaysWhatItHasDiscarded() {
    manager.answer("POST /tables/ci/reset", 200, job("done", "\"discarded\": \"true\""))
        .answer("POST /tables/ci/reset", 200, job("done", "\"dropped\": \"ci-old\""));

    assertThat(run("table", "reset", "ci", "--discard")).isZero();
    assertThat(manager.asked).containsExactly("POST /api/v1/tables/ci/reset {\"discard\":true}");
    assertThat(output.toString()).contains("its old data is discarded").doesNotContain("to undo");

    assertThat(run("table", "reset", "ci")).isZero();
    assertThat(output.toString()).contains("ci-old is discarded", "to undo");
  }

  @Test
  void finalizeWarnsIfTheManagerIsOlderThanTheCli() {
    manager.answer("POST /upgrade/finalize", 200, "{\"featureLevel\": 2, \"finalized\": true}");

    assertThat(run("upgrade", "finalize")).isZero();
    assertThat(output.toString()).contains("the manager runs an older one");
  }

  private static String job(String status, String result) {
    return """
        {"id": 7, "kind": "change", "table": "shop", "status": "%s", "error": "no room", "waiting": "", "steps": [],
         "result": {%s}}"""
        .formatted(status, result);
  }

  private int run(String... words) {
    return new InProcessCli(Map.of("PIKA_MANAGER", manager.url()), checkout, output, output).run(words);
  }
}
