package io.pika.testkit.process;

import io.pika.core.model.PasswordHash;
import io.pika.testkit.patch.Patches;
import java.util.ArrayList;
import java.util.List;

/** The JVM options of the processes that tests start. */
enum TestJvm {
  /** For processes that live for seconds, in which the optimizing compiler costs more than it saves. Password hashes are cheap. */
  SHORT_LIVED,
  /** The default compilers, and password hashes at their real cost. */
  OPTIMIZED;

  static final TestJvm DEFAULT = Boolean.getBoolean("pika.full") ? OPTIMIZED : SHORT_LIVED;

  private static final List<String> ALWAYS = List.of("-XX:+UseSerialGC", "-XX:-UsePerfData",
      "-Dio.netty.jfr.enabled=false", "-XX:+ExitOnOutOfMemoryError", "--enable-native-access=ALL-UNNAMED",
      "--sun-misc-unsafe-memory-access=allow", "--add-opens=java.base/java.nio=ALL-UNNAMED",
      "-Dio.netty.tryReflectionSetAccessible=true", "-XX:+UnlockDiagnosticVMOptions",
      "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));

  List<String> arguments() {
    List<String> arguments = new ArrayList<>(ALWAYS);
    if (this == SHORT_LIVED) {
      arguments.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-AOTReplayTraining",
          "-D" + Patches.PASSWORD_ITERATIONS + "=" + PasswordHash.iterations()));
    }
    return arguments;
  }
}
