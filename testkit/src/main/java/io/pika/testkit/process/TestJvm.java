package io.pika.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How the JVMs of a {@link TestCluster} run. They live for seconds, in which the optimising compiler costs more than it saves, and so do the profiles
 * that are kept for it. It is left the hashes of passwords, which take four times as long without it; and everything where suites have their full size.
 */
final class TestJvm {
  private static final List<String> ALWAYS = List.of("-XX:+UseSerialGC", "-XX:-UsePerfData",
      "-Dio.netty.jfr.enabled=false", "-XX:+ExitOnOutOfMemoryError", "--enable-native-access=ALL-UNNAMED",
      "--sun-misc-unsafe-memory-access=allow", "--add-opens=java.base/java.nio=ALL-UNNAMED",
      "-Dio.netty.tryReflectionSetAccessible=true");
  private static final List<String> NO_PROFILES = List.of("-XX:+UnlockDiagnosticVMOptions",
      "-XX:-C1ProfileBranches", "-XX:-C1ProfileCalls", "-XX:-C1ProfileVirtualCalls",
      "-XX:-C1ProfileInlinedCalls", "-XX:-C1ProfileCheckcasts", "-XX:Tier4InvocationThreshold=50000",
      "-XX:Tier4CompileThreshold=60000", "-XX:-AOTReplayTraining");
  /** Compiler control, JEP 165. */
  private static final String ONLY_HASHES = """
      [{match: ["sun/security/provider/*.*", "com/sun/crypto/*.*", "java/security/*.*", "javax/crypto/*.*"], c2: {Exclude: false}},
       {match: "*.*", c2: {Exclude: true}}]
      """;

  /** For a process that hashes no passwords. It spares compiling hot methods a second time. */
  static final List<String> WITHOUT_HASHING = Boolean.getBoolean("pika.full")
      ? List.of()
      : List.of("-XX:TieredStopAtLevel=1");

  private TestJvm() {}

  /** @param directory of the cluster; gets a file that they name */
  static List<String> arguments(Path directory) throws IOException {
    List<String> arguments = new ArrayList<>(ALWAYS);
    if (!Boolean.getBoolean("pika.full")) {
      arguments.addAll(NO_PROFILES);
      arguments.add("-XX:CompilerDirectivesFile="
          + Files.writeString(directory.resolve("compilers.json"), ONLY_HASHES));
    }
    return arguments;
  }
}
