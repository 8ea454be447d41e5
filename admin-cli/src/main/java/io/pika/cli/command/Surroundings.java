package io.pika.cli.command;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.Programs;
import io.pika.cli.local.StartCache;
import io.pika.cli.show.Screen;
import io.pika.core.text.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the command line finds around itself; the only door to the system, so that tests can put another one there.
 *
 * @param home the project's root
 * @param in for {@code --password-stdin} and questions
 * @param out what values are written to, which need not be text
 * @param prompt asks without echo
 */
public record Surroundings(Screen screen, Map<String, String> environment, Path home, Path java,
    InputStream in, OutputStream out, SecretPrompt prompt, String version) {

  /** Asks for a secret without showing it. */
  public interface SecretPrompt {
    /** Null when there is no terminal, or when the person ended the input. */
    @Nullable
    String ask(String question) throws IOException;
  }

  /** Warns, and returns whether the user then types the name. */
  public boolean confirms(String warning, String name) throws IOException {
    screen.hint(warning + " Type its name to continue:");
    String answer = UserText.reader(in).readLine();
    return answer != null && name.equals(answer.strip());
  }

  /** The same with another place to write to. */
  public Surroundings with(Screen other) {
    return new Surroundings(other, environment, home, java, in, out, prompt, version);
  }

  /** {@code .pika} in the checkout, unless an option or PIKA_DIR says otherwise. */
  public ClusterDir dir(@Nullable Path chosen) {
    if (chosen != null) {
      return new ClusterDir(chosen);
    }
    String named = environment.getOrDefault("PIKA_DIR", "");
    return new ClusterDir(named.isEmpty() ? home.resolve(".pika") : Path.of(named));
  }

  public LocalCluster cluster(ClusterDir dir) {
    return new LocalCluster(dir, programs());
  }

  public Programs programs() {
    return new Programs(home, java, environment.getOrDefault("PATH", ""), StartCache.of(environment));
  }
}
