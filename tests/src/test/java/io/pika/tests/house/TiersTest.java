package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.suites.Suite;
import io.pika.tests.house.Sources.Source;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every test class belongs to a tier: a unit test by its name, and an integration suite by its row in {@code tests/suites.txt}. */
final class TiersTest {
  private static final List<Source> FILES = Sources.all();
  private static final List<Source> SUITES = FILES.stream().filter(file -> file.name().endsWith("IT.java"))
      .toList();
  private static final Pattern TEST = Pattern
      .compile("^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example|ArchTest)\\b");
  private static final Pattern ONLY_IN_SOAK = Pattern
      .compile("^@(Soak\\b|EnabledIfSystemProperty\\(named = \"pika\\.pods\")");

  private final List<Suite> table = Suite.readTable(Sources.root());

  TiersTest() throws IOException {}

  @Test
  void everySuiteHasOneRow() {
    assertThat(table.stream().map(Suite::name)).as(Suite.TABLE)
        .containsExactlyInAnyOrderElementsOf(SUITES.stream().map(TiersTest::className).toList());
    assertThat(SUITES).extracting(Source::name).as("only the module tests runs integration suites")
        .allMatch(name -> name.startsWith("tests/src/test/java/"));
  }

  @Test
  void theSoakTierHoldsTheSuitesThatOtherRunsSkip() {
    assertThat(table.stream().filter(suite -> suite.tier() == Suite.Tier.SOAK).map(Suite::name))
        .containsExactlyInAnyOrderElementsOf(SUITES.stream()
            .filter(file -> file.lines().stream().anyMatch(ONLY_IN_SOAK.asPredicate()))
            .map(TiersTest::className).toList());
  }

  @Test
  void everyOwnerExists() {
    assertThat(table.stream().flatMap(suite -> suite.owners().stream()).distinct()
        .filter(owner -> FILES.stream().noneMatch(file -> Suite.owns(owner, file.name()))))
        .as("owners in " + Suite.TABLE + " without a file").isEmpty();
  }

  @Test
  void noTestHidesInAClassThatMavenIgnores() {
    assertThat(FILES.stream().filter(Source::isJava)
        .filter(file -> file.lines().stream().anyMatch(TEST.asPredicate()))
        .filter(file -> !file.name().matches(".*/src/test/java/.*(Test|IT)\\.java"))
        .filter(file -> file.lines().stream()
            .noneMatch(line -> line.matches("(public )?(abstract class|interface) .*")))
        .map(TiersTest::className)).as("ConsolePictures only takes the manual's screenshots")
        .containsExactly("ConsolePictures");
  }

  private static String className(Source file) {
    return file.name().replaceAll(".*/|\\.java$", "");
  }
}
