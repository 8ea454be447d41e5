package io.pika.tests.house;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.pika.tests.house.ArchitectureTest.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import io.pika.tests.house.Sources.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Maven enforces the order of the node's modules. These rules cover the inside of each one, and of the manager. */
final class ModulesTest {
  private static final int MAX_LINES = 35_000;
  private static final Map<String, List<Source>> MODULES = Sources.all().stream().filter(Source::isMainJava)
      .filter(file -> file.name().startsWith("pika-node/"))
      .collect(Collectors.groupingBy(file -> file.name().substring(0, file.name().indexOf("/src/"))));

  @Test
  void topLevelPackagesHaveNoCycle() {
    assertThat(MODULES).hasSizeGreaterThan(1).allSatisfy((module, files) -> {
      Set<String> packages = files.stream().map(ModulesTest::packageOf).collect(Collectors.toSet());
      slices().matching("io.pika.node.(*)..").should().beFreeOfCycles().check(ALL
          .that(DescribedPredicate.describe(module, type -> packages.contains(type.getPackageName()))));
    });
  }

  @Test
  void theManagerHasFewTopLevelPackagesAndNoCycleAmongThem() {
    assertThat(ALL.getPackage("io.pika.manager").getSubpackages()).hasSizeLessThanOrEqualTo(10);
    slices().matching("io.pika.manager.(*)..").should().beFreeOfCycles().check(ALL);
  }

  @Test
  void modulesStaySmall() {
    assertThat(MODULES).isNotEmpty().allSatisfy(
        (module, files) -> assertThat(files.stream().mapToInt(file -> file.lines().size()).sum()).as(module)
            .isLessThanOrEqualTo(MAX_LINES));
  }

  @Test
  void eachPackageIsInOneModule() {
    assertThat(MODULES.values().stream()
        .flatMap(files -> files.stream().map(ModulesTest::packageOf).distinct())).doesNotHaveDuplicates();
  }

  private static String packageOf(Source file) {
    return file.name().replaceFirst(".*/src/main/java/(.*)/[^/]+", "$1").replace('/', '.');
  }
}
