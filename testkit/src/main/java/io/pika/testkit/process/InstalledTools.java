package io.pika.testkit.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs that {@code build-config/test-tools.sh} installs. */
public final class InstalledTools {
  private InstalledTools() {}

  /** Looks on the PATH, in {@code /usr/sbin}, and in the {@code bin} of a directory in the user's cache. */
  public static Optional<Path> find(String program, String cacheDirectory) {
    Map<String, String> environment = System.getenv();
    String cache = environment.getOrDefault("XDG_CACHE_HOME", "");
    if (cache.isEmpty()) {
      cache = environment.getOrDefault("HOME", System.getProperty("user.home")) + "/.cache";
    }
    return Stream.concat(Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator)),
        Stream.of("/usr/sbin", cache + "/pika/" + cacheDirectory + "/bin"))
        .map(each -> Path.of(each, program)).filter(Files::isRegularFile).filter(Files::isExecutable)
        .findFirst();
  }
}
