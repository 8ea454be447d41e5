package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.tests.Soak;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that were compiled against the released libraries still link. */
@Soak
class ReleasedApiIT {
  @ParameterizedTest
  @ValueSource(strings = {"pika-core", "proxy"})
  void publicClassesStayBinaryCompatible(String module) throws Exception {
    assertCompatible(ReleasedBuild.serverless(), module);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pika-core", "proxy"})
  void publicClassesOfLevel3StayBinaryCompatible(String module) throws Exception {
    assertCompatible(ReleasedBuild.safeguards(), module);
  }

  private static void assertCompatible(ReleasedBuild released, String module) throws IOException {
    ReleasedBuild current = new ReleasedBuild(Path.of("..").toRealPath());
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(libraries(released.jar(module)));
    options.setNewClassPath(libraries(current.jar(module)));

    List<JApiClass> classes = new JarArchiveComparator(options).compare(
        new JApiCmpArchive(released.jar(module).toFile(), "released"),
        new JApiCmpArchive(current.jar(module).toFile(), "current"));

    assertThat(classes).hasSizeGreaterThan(100);
    List<JApiClass> broken = classes.stream().filter(type -> !type.isBinaryCompatible()).toList();
    assertThat(broken.stream().map(JApiClass::getFullyQualifiedName)).as(() -> describe(broken)).isEmpty();
  }

  private static List<String> libraries(Path jar) throws IOException {
    try (Stream<Path> files = Files.list(jar.resolveSibling(""))) {
      return files.map(Path::toString).toList();
    }
  }

  private static String describe(List<JApiClass> broken) {
    Options options = Options.newDefault();
    options.setOutputOnlyBinaryIncompatibleModifications(true);
    return new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate();
  }
}
