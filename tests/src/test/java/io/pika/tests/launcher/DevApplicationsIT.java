package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs client libraries, and the examples of docs/development.md, under {@code pika dev --}. */
@EnabledOnOs(OS.LINUX) // needs GNU env
class DevApplicationsIT {
  private static final Path APPS = Launcher.root().resolve("tests/apps");

  private final Launcher pika;

  DevApplicationsIT(@TempDir Path temporary) throws IOException {
    pika = DevServer.launcher(temporary);
    try (SeedFile seed = new SeedFile(temporary.resolve("dump.rdb"))) {
      seed.set("stock", "10");
    }
  }

  @Test
  void aQueueALimiterAndASearchNeedOnlyTheVariables() throws Exception {
    assumeInstalled("bullmq");
    assertThat(underDev("node", APPS.resolve("dev-app.js").toString()))
        .isEqualTo("queue, limiter and search work\n");
  }

  @Test
  void theVitestExampleWorks() throws Exception {
    assumeInstalled("vitest");
    Files.createSymbolicLink(pika.temporary().resolve("node_modules"), APPS.resolve("node_modules"));
    saveExample("js", "stock.test.mjs");
    assertThat(underDev("node", "node_modules/vitest/vitest.mjs", "run", "--no-color", "--no-cache",
        "--testTimeout=120000", "--hookTimeout=120000")).contains("2 passed (2)");
  }

  @Test
  void thePytestExampleWorks() throws Exception {
    assumeTrue(pika.execute(List.of("/usr/bin/python3", "-c", "import pytest, redis")).exitCode() == 0,
        "install python3-pytest and python3-redis");
    saveExample("python", "test_stock.py");
    assertThat(underDev("/usr/bin/python3", "-m", "pytest", "-q", "test_stock.py")).contains("2 passed");
  }

  @Test
  void theJunitExampleWorks() throws Exception {
    String classPath = System.getProperty("java.class.path");
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", classPath,
        saveExample("java", "StockTest.java").toString())).isZero();
    assertThat(underDev(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp", classPath + ":.", JunitMain.class.getName(), "StockTest")).endsWith("2 of 2 passed\n");
  }

  /** Runs one test class, as a build tool would. */
  static final class JunitMain {
    private JunitMain() {}

    static void main(String[] arguments) {
      SummaryGeneratingListener listener = new SummaryGeneratingListener();
      LauncherFactory.create().execute(
          LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(arguments[0]))
              .build(),
          listener);
      listener.getSummary().printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
      System.out.println(listener.getSummary().getTestsSucceededCount() + " of "
          + listener.getSummary().getTestsStartedCount() + " passed");
    }
  }

  private static void assumeInstalled(String module) {
    assumeTrue(Files.isDirectory(APPS.resolve("node_modules").resolve(module)), "run tests/apps/prepare.sh");
  }

  private Path saveExample(String language, String name) throws IOException {
    String example = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(Launcher.root().resolve("docs/development.md"))).results().findFirst()
        .orElseThrow().group(1);
    return Files.writeString(pika.temporary().resolve(name), example);
  }

  private String underDev(String... command) throws Exception {
    return pika.succeed(
        Stream.concat(Stream.of("dev", "--port", "0", "--seed", "dump.rdb", "--"), Stream.of(command))
            .toArray(String[]::new))
        .out();
  }
}
