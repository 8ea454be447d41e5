package io.pika.cli.command;

import io.pika.core.text.SecretText;
import io.pika.core.text.UserText;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The ways to give a password. */
public final class PasswordOptions {
  @Option(names = "--password", paramLabel = "PASSWORD", description = "The password. It is saved in the shell history; prefer --password-prompt or --password-stdin.")
  @Nullable String password;

  @Option(names = "--password-stdin", description = "Read the password from the first line of standard input.") boolean fromInput;

  @Option(names = "--password-prompt", description = "Prompt for the password twice, without echo.") boolean ask;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli
  CommandSpec command;

  /** Empty when no way was chosen. */
  public Optional<String> read(Surroundings surroundings) throws IOException {
    int ways = (password != null ? 1 : 0) + (fromInput ? 1 : 0) + (ask ? 1 : 0);
    if (ways > 1) {
      throw usage("give the password in one way only: --password, --password-stdin or --password-prompt");
    }
    if (ask) {
      return Optional.of(prompt(surroundings));
    }
    if (fromInput) {
      return Optional.of(cleaned(UserText.reader(surroundings.in()).readLine()));
    }
    return password == null ? Optional.empty() : Optional.of(cleaned(password));
  }

  /** For an option that takes the place of a password. */
  public void refuseBeside(String option) {
    if (password != null || fromInput || ask) {
      throw usage("give either a password or " + option);
    }
  }

  /** Asks whatever the options say; for commands that are about nothing else. */
  public String prompt(Surroundings surroundings) throws IOException {
    String first = surroundings.prompt().ask("Password: ");
    if (first == null) {
      throw usage("there is no terminal to ask for the password; use --password-stdin");
    }
    String secret = cleaned(first);
    if (!secret.equals(cleaned(surroundings.prompt().ask("Repeat the password: ")))) {
      throw usage("the two passwords differ; nothing was changed");
    }
    return secret;
  }

  private String cleaned(@Nullable String given) throws IOException {
    String secret = given == null ? "" : SecretText.clean(given, "the password");
    if (secret.isEmpty()) {
      throw usage("the password is empty");
    }
    return secret;
  }

  private ParameterException usage(String problem) {
    return new ParameterException(command.commandLine(), problem);
  }
}
