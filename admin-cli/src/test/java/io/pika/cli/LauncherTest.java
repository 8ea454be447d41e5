package io.pika.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code pika} in a project of its own, with JDKs and a Maven that only say what they were asked. */
class LauncherTest {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path temporary;

  private Path project = Path.of("unset");
  private Path home = Path.of("unset");
  private String path = "/usr/bin:/bin";

  private record Run(int exitCode, String text) {}

  @BeforeEach
  void setUp() throws IOException {
    project = Files.createDirectories(temporary.resolve("a project"));
    home = Files.createDirectories(temporary.resolve("a home"));
    Files.copy(root().resolve("pika"), project.resolve("pika"));
    Path scripts = Files.createDirectories(project.resolve("build-config"));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root().resolve("build-config"), "*.sh")) {
      for (Path file : files) {
        Files.copy(file, scripts.resolve(file.getFileName()));
      }
    }
    Files.createDirectories(project.resolve("admin-cli/src/main/java"));
    Files.writeString(project.resolve("pom.xml"), "");
    Files.writeString(project.resolve("admin-cli/pom.xml"), "");
    script(project.resolve("tests/apps/prepare.sh"), "echo prepares the applications");
    Files.writeString(project.resolve("tests/suites.txt"),
        "# comment\nOneIT short 10 cli\nTwoIT short 20 cli\nLongIT long 30 cli\n");
    script(project.resolve("mvnw"),
        "echo \"maven $*\" >> maven.log; mkdir -p target/dist/lib; exit ${MAVEN_RC:-0}");
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("mvnw"))) {
      here = Objects.requireNonNull(here.getParent(), "the tests run inside the project");
    }
    return here;
  }

  private static void script(Path file, String text) throws IOException {
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /** A JDK that prints its name and arguments. */
  private Path jdk(String name, String version) throws IOException {
    Path jdk = home.resolve(".jdks").resolve(name);
    script(jdk.resolve("bin/java"), "echo \"" + name + " runs:\"; for a in \"$@\"; do echo \"[$a]\"; done");
    script(jdk.resolve("bin/javac"), "");
    Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
    return jdk;
  }

  private Run pika(Map<String, String> environment, String... arguments) throws Exception {
    return launch(project.resolve("pika"), environment, arguments);
  }

  private Run launch(Path script, Map<String, String> environment, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("bash", script.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(temporary.toFile())
        .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(Map.of("HOME", home.toString(), "PATH", path, "PIKA_JVM_DIR", "/nowhere"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return new Run(process.exitValue(), text);
  }

  private long builds() throws IOException {
    Path log = project.resolve("maven.log");
    return Files.exists(log) ? Files.readAllLines(log).size() : 0;
  }

  @Test
  void oldJavaIsPassedOverAndArgumentsArriveWhole() throws Exception {
    jdk("jdk-17", "17.0.15");
    jdk("jdk-25", "25.0.3");
    Run run = pika(Map.of("JAVA_HOME", home.resolve(".jdks/jdk-17").toString()), "table", "show", "two words",
        "");
    assertThat(run.exitCode()).isZero();
    assertThat(run.text()).contains("building (first time", "jdk-25 runs:", "[-Dpika.home=" + project + "]",
        "[io.pika.cli.PikaMain]\n[table]\n[show]\n[two words]\n[]\n");
  }

  @Test
  void theJdkThatTheUserNamedWinsOrIsRefused() throws Exception {
    jdk("jdk-25", "25");
    Path newer = jdk("jdk-27", "27-ea");
    assertThat(pika(Map.of("PIKA_JAVA_HOME", newer.toString()), "status").text()).contains("jdk-27 runs:");
    assertThat(Files.readString(project.resolve("maven.log"))).as("Maven is told of it")
        .contains("-Dpika.jdk=[27,28)");
    Run refused = pika(Map.of("PIKA_JAVA_HOME", jdk("jdk-21", "21").toString()), "status");
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.text()).contains("is no JDK 25 or newer");
  }

  @Test
  void withoutAJdkItPrintsTheCommandForThisSystem() throws Exception {
    Path bin = hideInstallers();
    assertThat(pika(Map.of(), "up").text()).contains("sdk install java 25-tem");
    script(bin.resolve("apt-cache"), "");
    Run run = pika(Map.of(), "up");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.text()).contains("a JDK 25 or newer is needed", "apt-get install", "PIKA_JAVA_HOME")
        .doesNotContain("sdk install", "brew install", "dnf");
    script(bin.resolve("brew"), "");
    assertThat(pika(Map.of(), "up").text()).contains("brew install openjdk@25").doesNotContain("apt-get");
    assertThat(builds()).isZero();
  }

  @Test
  void missingJdkIsInstalledFromCondaForgeOnceItSucceeds() throws Exception {
    Path download = Files.move(jdk("conda-jdk", "25.0.2"), home.resolve("download"));
    script(hideInstallers().resolve("micromamba"),
        "echo \"$*\"; mkdir -p \"$5/lib\"; cp -R '" + download + "' \"$5/lib/jvm\"; exit ${CONDA_RC:-0}");
    Run interrupted = pika(Map.of("CONDA_RC", "1"), "status");
    assertThat(interrupted.text()).contains("could not install openjdk", "a JDK 25 or newer is needed");
    assertThat(interrupted.exitCode()).isEqualTo(1);
    assertThat(pika(Map.of(), "status").text()).contains("installing openjdk from conda-forge",
        "--prefix " + home + "/.cache/pika/jdk-25 --override-channels --channel conda-forge openjdk=25",
        "conda-jdk runs:");
    assertThat(pika(Map.of(), "status").text()).contains("conda-jdk runs:").doesNotContain("conda-forge");
  }

  @Test
  void homebrewsJdkIsFound() throws Exception {
    hideInstallers();
    Path contents = Files.createDirectories(home.resolve("brew/opt/openjdk@25/libexec/openjdk.jdk/Contents"));
    Files.move(jdk("keg", "25"), contents.resolve("Home"));
    assertThat(pika(Map.of("HOMEBREW_PREFIX", home.resolve("brew").toString()), "status").text())
        .contains("keg runs:");
  }

  /** Reduces the PATH to the returned directory, which has neither Java nor a package manager. */
  private Path hideInstallers() throws IOException {
    Path bin = Files.createDirectories(temporary.resolve("tools"));
    for (String tool : List.of("cat", "cp", "dirname", "find", "head", "ln", "mkdir", "mv", "readlink",
        "rm")) {
      script(bin.resolve(tool), "PATH=/usr/bin:/bin exec " + tool + " \"$@\"");
    }
    path = bin.toString();
    return bin;
  }

  @Test
  void buildOnTheWayToACommandMakesNoCachesAndDropsStaleOnes() throws Exception {
    jdk("jdk-25", "25");
    Path stale = Files.createFile(
        Files.createDirectories(project.resolve("target/dist/aot")).resolve("pika-compute.aot"));
    assertThat(pika(Map.of(), "status").text()).contains("built in");
    assertThat(stale).doesNotExist();
    pika(Map.of("PIKA_NO_CACHES", "1"), "build");
    assertThat(project.resolve("target/dist/training.log")).doesNotExist();
  }

  @Test
  void onlyWhatIsStaleIsBuilt() throws Exception {
    jdk("jdk-25", "25");
    pika(Map.of(), "status");
    assertThat(builds()).isEqualTo(1);
    Path source = Files.writeString(project.resolve("admin-cli/src/main/java/A.java"), "class A {}");
    setTime(source, Instant.now().minusSeconds(100));
    setTime(project.resolve("admin-cli/src/main/java"), Instant.now().minusSeconds(100));
    pika(Map.of(), "status");
    assertThat(builds()).as("nothing changed").isEqualTo(1);
    setTime(source, Instant.now().plusSeconds(5));
    pika(Map.of("PIKA_NO_BUILD", "1"), "status");
    assertThat(builds()).as("told not to build").isEqualTo(1);
    pika(Map.of(), "status");
    assertThat(builds()).isEqualTo(2);
  }

  private static void setTime(Path file, Instant time) throws IOException {
    Files.setLastModifiedTime(file, FileTime.from(time));
  }

  @Test
  void failedBuildShowsItsLogAndIsTriedAgain() throws Exception {
    jdk("jdk-25", "25");
    script(project.resolve("mvnw"), "echo 'A.java: cannot find symbol'; exit 1");
    Run run = pika(Map.of(), "status");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.text()).contains("the build failed", "A.java: cannot find symbol").doesNotContain("runs:");
    assertThat(project.resolve("target/build.lock")).doesNotExist();
    assertThat(pika(Map.of(), "status").text()).contains("the build failed");
  }

  @Test
  void lockOfADeadBuildIsTakenOver() throws Exception {
    jdk("jdk-25", "25");
    Files.createDirectories(project.resolve("target"));
    Process gone = new ProcessBuilder("true").start();
    assertThat(gone.waitFor(10, TimeUnit.SECONDS)).isTrue();
    Files.createSymbolicLink(project.resolve("target/build.lock"), Path.of("pid-" + gone.pid()));
    Run run = pika(Map.of(), "status");
    assertThat(run.exitCode()).isZero();
    assertThat(run.text()).doesNotContain("waiting for process");
    assertThat(Files.isSymbolicLink(project.resolve("target/build.lock"))).isFalse();
  }

  @Test
  void itWorksThroughALinkFromAnotherDirectory() throws Exception {
    jdk("jdk-25", "25");
    Path link = Files.createSymbolicLink(home.resolve("pika-link"), Path.of("../a project/pika"));
    Run run = launch(link, Map.of(), "status");
    assertThat(run.text()).contains("building", "jdk-25 runs:", "[-Dpika.home=" + project + "]");
    assertThat(builds()).isEqualTo(1);
  }

  @Test
  void testsAreSummedOverAllReportsAndDecideTheExitCode() throws Exception {
    jdk("jdk-25", "25");
    String reports = "mkdir -p admin-cli/target/surefire-reports admin-cli/target/failsafe-reports; "
        + "printf '<?xml?>\\n<testsuite name=\"a\" time=\"1\" tests=\"10\" errors=\"1\" skipped=\"2\" failures=\"%s\">"
        + "\\n<testcase tests=\"99\"/></testsuite>' $FAILURES > admin-cli/target/surefire-reports/TEST-a.xml; "
        + "printf '<testsuite name=\"b\"\\n  tests=\"5\" errors=\"0\"\\n skipped=\"0\" failures=\"0\"/>' "
        + "> admin-cli/target/failsafe-reports/TEST-b.xml";
    script(project.resolve("mvnw"), "echo \"maven $*\" >> maven.log; " + reports);
    fakeRedis();
    Run run = pika(Map.of("FAILURES", "3"), "test");
    assertThat(run.text().lines().toList().getLast()).isEqualTo("9 passed, 4 failed, 2 skipped");
    assertThat(run.text()).contains("failed: TEST-a");
    assertThat(run.exitCode()).isEqualTo(1);
    script(project.resolve("mvnw"), "echo \"maven $*\" >> maven.log; "
        + reports.replace("errors=\\\"1\\\"", "errors=\\\"0\\\"").replace("errors=\"1\"", "errors=\"0\""));
    Run good = pika(Map.of("FAILURES", "0"), "test", "admin-cli", "--quick");
    assertThat(good.text().lines().toList().getLast()).isEqualTo("13 passed, 0 failed, 2 skipped");
    assertThat(good.exitCode()).isZero();
    assertThat(Files.readAllLines(project.resolve("maven.log")).getLast()).contains("-pl admin-cli -am",
        "-Dquick", " test");
  }

  private Path nestedModule(String name) throws IOException {
    Path module = Files.createDirectories(project.resolve("pika-node").resolve(name));
    Files.writeString(project.resolve("pika-node/pom.xml"), "");
    Files.writeString(module.resolve("pom.xml"), "");
    return module;
  }

  @Test
  void changeInANestedModuleIsBuilt() throws Exception {
    jdk("jdk-25", "25");
    Path sources = Files.createDirectories(nestedModule("log").resolve("src/main"));
    pika(Map.of(), "status");
    setTime(Files.writeString(sources.resolve("A.java"), ""), Instant.now().plusSeconds(5));
    pika(Map.of(), "status");
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void failureInANestedModuleFailsTheRunAndItsTimeIsShown() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    Path stale = Files.createDirectories(nestedModule("log").resolve("target/surefire-reports"));
    Files.writeString(stale.resolve("TEST-old.xml"), "<testsuite tests=\"7\" failures=\"7\">");
    nestedModule("wal-server");
    script(project.resolve("mvnw"),
        """
            cd pika-node/wal-server && mkdir -p target/surefire-reports
            echo '<testsuite time="61.5" tests="3" failures="1">' > target/surefire-reports/TEST-io.pika.WalTest.xml""");
    Run run = pika(Map.of(), "test");
    assertThat(run.text())
        .contains("failed: TEST-io.pika.WalTest", "1:01  pika-node/wal-server WalTest",
            "1:01    sum of the unit test classes")
        .endsWith("2 passed, 1 failed, 0 skipped\n");
    assertThat(run.exitCode()).isEqualTo(1);
  }

  @Test
  void onlyTheNamedModulesAreMarkedForTesting() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    Path log = nestedModule("log").resolve("target/selected");
    Path wal = nestedModule("wal-server").resolve("target/selected");
    pika(Map.of(), "test", "pika-node");
    assertThat(List.of(log, wal)).allMatch(Files::exists);
    pika(Map.of(), "test", "pika-node/wal-server/");
    assertThat(log).doesNotExist();
    assertThat(wal).exists();
    assertThat(Files.readAllLines(project.resolve("maven.log")).getLast())
        .contains("-pl pika-node/wal-server -am -Dpika.selected");
  }

  @Test
  void brokenBuildIsNoSuccessEvenIfNoTestFailed() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    Run run = pika(Map.of("MAVEN_RC", "1"), "test");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.text()).contains("the build itself failed").endsWith("0 passed, 0 failed, 0 skipped\n");
    Run unknown = pika(Map.of(), "test", "pika-nod");
    assertThat(unknown.exitCode()).isEqualTo(1);
    assertThat(unknown.text()).contains("there is no module pika-nod; modules: admin-cli");
  }

  @Test
  void minioIsInstalledOnceAndAFailedInstallNamesWhatIsSkipped() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    assertThat(pika(Map.of(), "test").text()).contains("the S3 tests are skipped",
        "--prefix " + home + "/.cache/pika/tools --override-channels --channel conda-forge minio-server");
    script(home.resolve(".cache/pika/tools/bin/minio"), "");
    assertThat(pika(Map.of(), "test").text()).doesNotContain("minio-server");
  }

  @Test
  void eachTierRunsAndInstallsOnlyItsOwn() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    assertThat(pika(Map.of(), "test").text()).doesNotContain("kubernetes", "chromium", "applications");
    assertThat(lastMavenRun()).contains("-Dquick -Dit.test=OneIT,TwoIT -Dpika.scale=0.2 verify");
    pika(Map.of(), "test", "--quick", "-Dtest=FooTest");
    assertThat(lastMavenRun()).doesNotContain("pika.scale").endsWith("-Dtest=FooTest test");
    assertThat(pika(Map.of(), "test", "-Dit.test=LongIT").text()).contains("kubernetes", "applications");
    assertThat(lastMavenRun()).endsWith("-Dquick -Dtest=none -Dit.test=LongIT verify");
    assertThat(pika(Map.of(), "test", "--all").text()).contains("kubernetes", "compiling everything anew");
    assertThat(lastMavenRun()).doesNotContain("-Dquick", "-Dit.test", "pika.scale");
    assertThat(pika(Map.of("MAVEN_RC", "1"), "lint").exitCode()).isEqualTo(1);
    assertThat(lastMavenRun()).doesNotContain("-Dquick").endsWith("-DskipTests package");
  }

  @Test
  void theTimesOfARunCorrectTheTableAndTheNextSelection() throws Exception {
    script(jdk("jdk-25", "25").resolve("bin/java"),
        "echo \"slowness $4\" >&2; echo -Dtest=none -Dit.test=LongIT");
    fakeRedis();
    Files.writeString(project.resolve("tests/pom.xml"), "");
    script(project.resolve("mvnw"), """
        echo "maven $*" >> maven.log; mkdir -p tests/target/failsafe-reports
        echo '<testsuite time="24.5" tests="1">' > tests/target/failsafe-reports/TEST-io.pika.OneIT.xml""");
    pika(Map.of(), "test", "--all");
    assertThat(project.resolve("target/suites.txt")).content()
        .isEqualToNormalizingWhitespace("# comment OneIT short 25 cli TwoIT short 20 cli LongIT long 30 cli");
    assertThat(pika(Map.of(), "test", "--changed").text()).contains("slowness 2.5");
    assertThat(lastMavenRun()).contains("-Dtest=none -Dit.test=LongIT");

    pika(Map.of(), "soak");
    assertThat(project.resolve("maven.log")).content().contains("-Dgroups=soak");
    assertThat(lastMavenRun()).contains("-Dpika.seeds=2000");
  }

  @Test
  void aTestRunDropsTheLibrariesOfAnEarlierPom() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    Path lib = Files.createDirectories(project.resolve("target/dist/lib"));
    Path jar = Files.createFile(lib.resolve("netty-old.jar"));
    pika(Map.of(), "test");
    assertThat(jar).exists();
    setTime(project.resolve("pom.xml"), Instant.now().plusSeconds(5));
    pika(Map.of(), "test");
    assertThat(jar).doesNotExist();
  }

  private String lastMavenRun() throws IOException {
    return Files.readAllLines(project.resolve("maven.log")).getLast();
  }

  @Test
  void soakSelectsItsTestsAndPassesArgumentsOn() throws Exception {
    jdk("jdk-25", "25");
    fakeRedis();
    Files.writeString(Files.createDirectories(project.resolve("tests")).resolve("pom.xml"), "");
    assertThat(pika(Map.of(), "soak", "serverless", "-Dpika.faults=5").exitCode()).as("no test ran")
        .isEqualTo(1);
    assertThat(project.resolve("maven.log")).content().contains("-Dit.test=ServerlessHistoryIT",
        "-Dpika.soak=true", "-Dpika.faults=5 verify");
    pika(Map.of(), "soak", "scenarios");
    assertThat(project.resolve("maven.log")).content()
        .contains("-Dpika.soak=true -Dit.test=*IT -Dgroups=soak");
    pika(Map.of(), "soak", "neighbours", "-Dpika.cells=N2");
    assertThat(project.resolve("maven.log")).content()
        .contains("-Dpika.full=true -Dit.test=NeighbourLoadIT -Dpika.cells=N2");
    pika(Map.of(), "soak", "large", "-Dpika.megabytes=9");
    assertThat(project.resolve("maven.log")).content()
        .contains("-Dpika.full=true -Dit.test=LargeDatabaseIT -Dpika.megabytes=9");
    pika(Map.of(), "soak", "upgrade", "serverless", "-Dpika.released.serverless=old");
    assertThat(project.resolve("maven.log")).content()
        .contains("-Dit.test=ServerlessUpgradeIT -Dpika.released.serverless=old");
    pika(Map.of(), "soak", "upgrade", "0.3.0");
    assertThat(project.resolve("maven.log")).content()
        .contains("-Dit.test=ReleasedApiIT#*Level3*,ServerlessUpgradeIT#*Level3*");
    assertThat(pika(Map.of(), "soak", "full").text()).contains("names of integration suites");
    pika(Map.of(), "soak", "77");
    assertThat(project.resolve("maven.log")).content().contains("-Dpika.seeds=77", "-Dpika.storage.seeds=77");
  }

  @Test
  void cliKeepsMachineCodeOutOfItsCacheInTrainingAndAtRunTime() throws Exception {
    jdk("jdk-25", "25");
    String options = "[-XX:+UnlockDiagnosticVMOptions]\n[-XX:-AOTAdapterCaching]";
    assertThat(pika(Map.of(), "status").text()).contains(options);
    assertThat(pika(Map.of(), "import").text()).contains(options);
    pika(Map.of(), "build");
    assertThat(project.resolve("target/dist/training.log")).content().contains(options);
  }

  @Test
  void cliGetsItsJarsSortedInTrainingAndAtRunTime() throws Exception {
    jdk("jdk-25", "25");
    Path lib = Files.createDirectories(project.resolve("target/dist/lib"));
    for (String name : List.of("b.jar", "Z.jar", "a.jar")) {
      Files.createFile(lib.resolve(name));
    }
    String classPath = "[%1$s/Z.jar:%1$s/a.jar:%1$s/b.jar]".formatted(lib);
    assertThat(pika(Map.of(), "status").text()).contains(classPath);
    pika(Map.of(), "build");
    assertThat(project.resolve("target/dist/training.log")).content().contains(classPath);
  }

  @Test
  void packageIsRefusedWithoutTheConsole() throws Exception {
    jdk("jdk-25", "25");
    Files.writeString(
        Files.createDirectories(project.resolve("dashboard-web/target")).resolve("without-console"),
        "npm is missing");
    Run run = pika(Map.of(), "package");
    assertThat(run.text()).contains("a package needs the console, but npm is missing");
    assertThat(run.exitCode()).isEqualTo(1);
  }

  /** Also fakes the installers, so that nothing is installed on this machine. */
  private void fakeRedis() throws IOException {
    Path bin = temporary.resolve("bin");
    script(bin.resolve("redis-server"), "");
    script(bin.resolve("redis-cli"), "");
    script(bin.resolve("python3"), "");
    script(bin.resolve("apt-get"), "");
    script(bin.resolve("micromamba"), "echo \"$*\"; exit 1");
    path = bin + ":" + path;
  }
}
