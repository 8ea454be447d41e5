package io.pika.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.api.FakeManager;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeveloperCommandsTest {
  private final Path home;
  private final FakeManager manager = new FakeManager();
  private final Map<String, String> environment = new HashMap<>();
  private final StringWriter out = new StringWriter();

  DeveloperCommandsTest(@TempDir Path home) throws IOException {
    this.home = home;
    environment.put("HOME", home.toString());
    manager.otherwise = "{\"role\": \"admin\", \"status\": \"done\", \"url\": \"redis://shop\", \"serverless\": {}}";
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  private Surroundings surroundings() {
    PrintWriter writer = new PrintWriter(out, true);
    return new Surroundings(new Screen(writer, writer, Screen.TerminalTraits.NONE), environment, home,
        Path.of("/java"),
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> "typed-token", "1.2");
  }

  private int run(String line) {
    return PikaCommand.execute(surroundings(), line.split(" ", -1));
  }

  @Test
  void theHelpHasEveryCommandInOneGroup() {
    assertThat(CommandGroups.ALL.stream().flatMap(group -> group.commands().stream()))
        .containsExactlyInAnyOrderElementsOf(
            PikaCommand.create(surroundings()).getSubcommands().values().stream()
                .map(command -> command.getCommandName()).distinct().toList());
    assertThat(run("--help")).isZero();
    assertThat(out.toString()).containsSubsequence("Use a database:", "connection-string", "Monitor:",
        "doctor");
  }

  @Test
  void aProfileSuppliesTheManagerAndItsTokenGoesNowhereElse() throws IOException {
    assertThat(run("login prod --manager " + manager.url())).as("%s", out).isZero();
    Path file = home.resolve(".config/pika/profiles.json");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    assertThat(run("connection-string shop")).isZero();
    assertThat(manager.headers.toString()).contains("Bearer typed-token");
    try (FakeManager other = new FakeManager()) {
      other.otherwise = "{}";
      assertThat(run("connection-string shop --manager " + other.url())).isZero();
      assertThat(other.headers.toString()).doesNotContain("typed-token");
    }
    assertThat(run("profile list")).isZero();
    assertThat(out.toString()).contains("redis://shop", "prod").doesNotContain("typed-token");
    assertThat(run("logout")).isZero();
    assertThat(file).content().doesNotContain("typed-token");
    assertThat(run("connection-string shop --profile prod")).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aRefusedTokenIsNotSavedAndADamagedFileIsNamed() throws IOException {
    manager.answer("GET /session", 401, "{\"code\": \"token_unknown\"}");
    assertThat(run("login --manager " + manager.url())).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(home.resolve(".config")).doesNotExist();
    for (String content : List.of("", "null", "{}", "{\"token\": secret")) {
      environment.put("PIKA_PROFILES_FILE", Files.writeString(home.resolve("file"), content).toString());
      assertThat(run("profile list")).as(content).isEqualTo(ExitCode.FAILED);
    }
    assertThat(out.toString()).contains("file is damaged").doesNotContain("secret");
  }

  @Test
  void tableSetTakesEverySettingAndShortensRetentionLast() {
    environment.put("PIKA_MANAGER", manager.url());
    assertThat(run("table set shop --retention 1h --read-consistency session --storage 1kb --readers 0-2"
        + " --cross-slot atomic --no-password --no-blocked")).as("%s", out).isZero();
    assertThat(manager.asked.stream()
        .map(request -> request.split("[ ?]", -1)[1].replace("/api/v1/tables/shop/", "")))
        .containsExactly("cross-slot", "password", "unblock", "limits", "scaling", "read-consistency",
            "retention");
    assertThat(run("table set shop --blocked")).isZero();
    assertThat(manager.asked.getLast()).contains("/shop/block");
  }
}
