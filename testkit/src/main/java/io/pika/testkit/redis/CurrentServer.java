package io.pika.testkit.redis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** Redis 8.8 and Valkey 9.1, which {@code ./pika test} installs from conda-forge into {@code target/tools}. */
public enum CurrentServer {
  REDIS, VALKEY;

  /** Tests that need the program are skipped where it is missing. They run in a directory below the checkout. */
  public Optional<Path> program() {
    Path checkout = Path.of("").toAbsolutePath();
    while (!Files.exists(checkout.resolve("mvnw"))) {
      checkout = Objects.requireNonNull(checkout.getParent(), "the tests must run inside the checkout");
    }
    return program(checkout);
  }

  public Optional<Path> program(Path checkout) {
    String name = name().toLowerCase(Locale.ROOT);
    return Optional.of(checkout.resolve("target/tools", name, "bin", name + "-server").toAbsolutePath())
        .filter(Files::isExecutable);
  }

  /** See {@link RedisServer#start(Path, String...)}. */
  public RedisServer start(Path directory, String... settings) {
    Path program = program().orElseThrow(() -> new IllegalStateException(this + " is not installed"));
    return RedisServer.start(List.of(program.toString(), "--save", ""), directory, settings);
  }
}
