package io.pika.testkit.suites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SelectionTest {
  private static final List<Suite> TABLE = Stream.of("ShardIT long 10 cli", "WalIT long 20 node.wal",
      "BothIT long 30 node.wal etc/helm/", "EditedIT long 40 manager", "OtherIT long 50 node.walrus",
      "ShortIT short 10 node.wal", "SoakIT soak 0 node.wal").map(Suite::parse).toList();
  private static final List<String> CHANGES = List.of(
      "pika-node/wal-server/src/main/java/io/pika/node/wal/state/WalState.java", "etc/helm/pika/values.yaml",
      "tests/src/test/java/io/pika/tests/faults/EditedIT.java");

  private static List<String> describe(Map<Suite, Selection.Reason> suites) {
    return suites.entrySet().stream().map(entry -> entry.getKey().name() + " " + entry.getValue()).toList();
  }

  @Test
  void theShardComesFirstThenEditedSuitesThenTheOwnersOfMostChanges() {
    Selection selection = Selection.of(TABLE, CHANGES, Instant.EPOCH, 1000);
    assertThat(describe(selection.chosen())).containsExactly("ShardIT SHARD", "EditedIT EDITED",
        "BothIT OWNER", "WalIT OWNER");
    assertThat(selection.overCap()).isEmpty();
  }

  @Test
  void aSuiteOverTheCapIsNamedAndAQuickerOneTakesItsPlace() {
    Selection selection = Selection.of(TABLE, CHANGES, Instant.EPOCH, 55);
    assertThat(describe(selection.chosen())).containsExactly("ShardIT SHARD", "EditedIT EDITED",
        "WalIT OWNER");
    assertThat(describe(selection.overCap())).containsExactly("BothIT OWNER");
  }

  @Test
  void commitsEveryFourHoursRunEachSuiteOnce() {
    List<Suite> table = IntStream.range(0, 40).mapToObj(i -> Suite.parse("S" + i + "IT long " + i + " cli"))
        .toList();
    assertThat(IntStream.range(0, Selection.SHARDS)
        .mapToObj(commit -> Instant.EPOCH.plus(Duration.ofHours(4L * commit)))
        .flatMap(time -> Selection.of(table, List.of(), time, 1000).chosen().keySet().stream()))
        .containsExactlyInAnyOrderElementsOf(table);
  }

  @Test
  void aMalformedRowIsNamed() {
    for (String row : List.of("WalIT long 20", "WalIT weekly 20 cli", "WalIT long 20 a b c")) {
      assertThatThrownBy(() -> Suite.parse(row)).hasMessageContaining(row);
    }
  }

  @Test
  void changesAreThoseOfTheFourHoursBeforeTheLastCommit(@TempDir Path root) throws Exception {
    git(root, "", "init", "-q");
    for (String time : List.of("07:59", "08:01", "12:00")) {
      Files.writeString(root.resolve("at-" + time.replace(":", "")), time);
      git(root, "", "add", ".");
      git(root, "2020-01-01T" + time + ":00Z", "commit", "-qm", time);
    }
    Files.writeString(root.resolve("untracked"), "");

    assertThat(RecentChanges.of(root)).isEqualTo(new RecentChanges(Instant.parse("2020-01-01T12:00:00Z"),
        List.of("at-0801", "at-1200", "untracked")));
  }

  private static void git(Path root, String time, String... arguments) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(Stream.concat(
        Stream.of("git", "-c", "user.name=test", "-c", "user.email=test@example.com"), Stream.of(arguments))
        .toList()).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().putAll(Map.of("GIT_COMMITTER_DATE", time, "GIT_CONFIG_GLOBAL", "/dev/null"));
    assertThat(builder.start().waitFor()).isZero();
  }
}
