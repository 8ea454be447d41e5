package io.pika.tests.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Runs helm and the Kubernetes servers with a directory as their home and no other environment, so that they find no other cluster. */
record Tools(Path home) {
  static final Path ETC = Path.of("../etc").toAbsolutePath().normalize();
  static final String CHART = ETC.resolve("helm/pika").toString();

  /** The program that {@code ./pika test --all} installs, or the one on the PATH. */
  static Optional<Path> find(String program) {
    String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    String installed = (cache.isEmpty() ? System.getenv("HOME") + "/.cache" : cache)
        + "/pika/tools-kubernetes/bin";
    return Pattern.compile(":").splitAsStream(installed + ":" + System.getenv("PATH"))
        .map(directory -> Path.of(directory, program)).filter(Files::isExecutable).findFirst();
  }

  Path kubeconfig() {
    return home.resolve("kubeconfig");
  }

  Process start(String program, String... arguments) throws IOException {
    var builder = new ProcessBuilder(find(program).orElseThrow().toString()).directory(home.toFile())
        .redirectErrorStream(true).redirectOutput(home.resolve(program + ".log").toFile());
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().putAll(Map.of("HOME", home.toString(), "KUBECONFIG", kubeconfig().toString()));
    Process process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  String log(String program) throws IOException {
    return Files.readString(home.resolve(program + ".log"));
  }

  /** Returns the output, or throws it as an IOException. */
  String helm(String... arguments) throws IOException, InterruptedException {
    Process helm = start("helm", arguments);
    if (!helm.waitFor(ControlPlane.TIMEOUT) || helm.exitValue() != 0) {
      helm.destroyForcibly();
      throw new IOException(log("helm"));
    }
    return log("helm");
  }
}
