package io.pika.cli.command.access;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Profiles;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "login", mixinStandardHelpOptions = true, description = {
    "Save a manager's URL and an API token as a profile, and use it from now on.",
    "Prompts for the token by default. An admin creates one with token create, or in the console."}, footer = {
        "",
        "Examples:", "  ./pika login --manager https://pika.example.com",
        "  ./pika login staging --manager https://10.0.0.5:9300 --ca-file ca.pem --token-file token"})
public final class LoginCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Parameters(paramLabel = "PROFILE", arity = "0..1", description = "Name of the profile. Default: default.") String name = "default";

  public LoginCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    if (!name.matches("[A-Za-z0-9_.-]{1,63}") || name.equals(Profiles.LOCAL)) {
      throw new ParameterException(manager.command.commandLine(),
          "a profile's name has up to 63 letters, digits or any of _ . -, and is not " + Profiles.LOCAL);
    }
    Screen screen = output.screen(surroundings);
    Profiles saved = Profiles.read(surroundings.environment());
    Profiles.Profile profile = manager.newProfile(surroundings);
    ManagerApi api = manager.api(surroundings, profile);
    JsonNode session = api.get("/session");
    Path file = saved.with(name, profile).write(surroundings.environment());
    screen.done(session.asObject().put("profile", name), "signed in to " + api.base() + " as "
        + session.path("role").asString("")
        + (session.has("tenant") ? " of tenant " + session.path("tenant").asString() : ""));
    screen.hint("saved in " + file + "; ./pika profile use local returns to the local cluster");
    return ExitCode.OK;
  }
}
