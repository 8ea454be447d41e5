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

  private int run(String... words) {
    return new InProcessCli(Map.of("PIKA_MANAGER", manager.url()), checkout, output, output).run(words);
  }
}
