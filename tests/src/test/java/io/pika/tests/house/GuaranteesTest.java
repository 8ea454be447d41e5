package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import io.pika.tests.house.Sources.Source;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.commons.annotation.Testable;

/** Each guarantee in docs/testing.md names integration tests that some tier runs. A class name means all of its tests. */
final class GuaranteesTest {
  private static final String ROOT = "tests/src/test/java/";
  private static final String HEADER = "| Guarantee | Checked by |";
  private static final List<Class<? extends Annotation>> IN_NO_TIER = List.of(Disabled.class,
      EnabledIfSystemProperty.class, EnabledIfEnvironmentVariable.class);
  private static final Pattern SIZE_ASSUMPTION = Pattern
      .compile("\\bassum\\w+\\([^;]*(pika\\.full|Sizes\\.)");
  private static final List<Source> SUITES = Sources.all().stream()
      .filter(file -> file.name().startsWith(ROOT) && file.name().endsWith("IT.java")).toList();

  @Test
  void everyGuaranteeHasATestInSomeTier() throws Exception {
    List<String> listed = listedTests();
    assertThat(listed).as("tests in the tables with the header " + HEADER).isNotEmpty();
    List<String> problems = new ArrayList<>();
    for (String test : listed) {
      problems(test).forEach(problem -> problems.add("'" + test + "' " + problem));
    }
    assertThat(problems).as("docs/testing.md").isEmpty();
  }

  @Test
  void missingAndSkippedTestsAreDetected() throws Exception {
    assertThat(problems("")).containsExactly("does not exist");
    assertThat(problems("AbsentIT")).containsExactly("does not exist");
    assertThat(problems("AcksIT.start")).containsExactly("does not exist");
    assertThat(problems("ScaleIT.aClusterHoldsManyTables")).isEmpty();
    assertThat(problems("BankIT")).isEmpty();
    assertThat(problems("KubernetesIT.poolAndResourcesRecoverFromOutages"))
        .containsExactly("is skipped by @EnabledIfSystemProperty");
    assertThat(problems("FailoverTimesIT")).contains("assumes a larger run");
  }

  /** The comma-separated names in the last column. An empty cell gives an empty name. */
  private static List<String> listedTests() throws IOException {
    List<String> tests = new ArrayList<>();
    boolean inTable = false;
    for (String line : Files.readAllLines(Sources.root().resolve("docs/testing.md"))) {
      inTable = line.equals(HEADER) || (inTable && line.startsWith("|"));
      if (inTable && !line.equals(HEADER) && !line.startsWith("|---")) {
        String cell = line.substring(line.lastIndexOf('|', line.length() - 2) + 1, line.length() - 1);
        Stream.of(cell.split(",", -1)).map(name -> name.replace("`", "").strip()).forEach(tests::add);
      }
    }
    return tests;
  }

  /** Why {@code Class} or {@code Class.method} does not run in any tier; empty if it does. */
  private static List<String> problems(String test) throws ClassNotFoundException {
    String[] parts = test.split("\\.", 2);
    Optional<Source> source = SUITES.stream().filter(file -> file.name().endsWith("/" + parts[0] + ".java"))
        .findFirst();
    if (source.isEmpty()) {
      return List.of("does not exist");
    }
    Class<?> suite = load(source.get());
    List<Method> methods = Stream.of(suite.getDeclaredMethods())
        .filter(method -> isAnnotated(method, Testable.class))
        .filter(method -> parts.length == 1 || method.getName().equals(parts[1])).toList();
    if (methods.isEmpty()) {
      return List.of("does not exist");
    }
    List<AnnotatedElement> elements = new ArrayList<>(methods);
    elements.add(suite);
    List<String> problems = new ArrayList<>();
    for (Class<? extends Annotation> annotation : IN_NO_TIER) {
      if (elements.stream().anyMatch(element -> element.getAnnotationsByType(annotation).length > 0)) {
        problems.add("is skipped by @" + annotation.getSimpleName());
      }
    }
    if (SIZE_ASSUMPTION.matcher(String.join("\n", source.get().lines())).find()) {
      problems.add("assumes a larger run");
    }
    return List.copyOf(problems);
  }

  /** Does not initialize the class, whose static fields may prepare a cluster. */
  private static Class<?> load(Source source) throws ClassNotFoundException {
    String name = source.name().substring(ROOT.length()).replace(".java", "").replace('/', '.');
    return Class.forName(name, false, GuaranteesTest.class.getClassLoader());
  }
}
