package io.pika.cli.command;

import io.pika.cli.local.ClusterDir;
import io.pika.core.text.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The clusters that {@code pika login} has saved, in a file that only its owner can read.
 *
 * @param current the profile that commands use by default, or {@link #LOCAL}
 */
public record Profiles(int formatVersion, String current, SortedMap<String, Profile> profiles) {
  /** Stands for the local cluster. */
  public static final String LOCAL = "local";

  private static final int FORMAT_VERSION = 1;
  private static final Profiles NONE = new Profiles(FORMAT_VERSION, LOCAL, new TreeMap<>());

  /** The CA file is empty for Java's trust store. */
  public record Profile(List<String> managers, String token, String caFile) {
    public Profile {
      if (managers == null || managers.isEmpty() || token == null || caFile == null) {
        throw new IllegalArgumentException("a profile needs managers, token and caFile");
      }
    }

    @Override
    public String toString() {
      return "profile for " + managers;
    }
  }

  public Profiles {
    if (current == null || profiles == null) {
      throw new IllegalArgumentException("current and profiles are required");
    }
  }

  private static Optional<Path> file(Map<String, String> environment) {
    String named = environment.getOrDefault("PIKA_PROFILES_FILE", "");
    String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
    String home = environment.getOrDefault("HOME", "");
    if (!named.isEmpty() || (config.isEmpty() && home.isEmpty())) {
      return Optional.of(named).filter(name -> !name.isEmpty()).map(Path::of);
    }
    return Optional
        .of((config.isEmpty() ? Path.of(home, ".config") : Path.of(config)).resolve("pika/profiles.json"));
  }

  public static Profiles read(Map<String, String> environment) throws IOException {
    Path file = file(environment).filter(Files::exists).orElse(null);
    if (file == null) {
      return NONE;
    }
    Profiles read;
    try {
      read = JsonMapper.shared().readValue(UserText.read(file), Profiles.class);
    } catch (JacksonException damaged) {
      // Its message could quote a token.
      read = null;
    }
    if (read == null) {
      throw new IOException(file + " is damaged; correct it, or delete it and run ./pika login again");
    }
    if (read.formatVersion > FORMAT_VERSION) {
      throw new IOException(file + " was written by a newer version of pika");
    }
    return read;
  }

  public Path write(Map<String, String> environment) throws IOException {
    Path file = file(environment)
        .orElseThrow(() -> new IOException("there is no home directory for profiles; set PIKA_PROFILES_FILE"))
        .toAbsolutePath();
    Path draft = file.resolveSibling(file.getFileName() + "." + ProcessHandle.current().pid());
    Files.createDirectories(file.resolveSibling(""));
    Files.deleteIfExists(draft);
    ClusterDir.writePrivate(draft,
        JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(this) + "\n");
    return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Empty for {@link #LOCAL}. */
  public Optional<Profile> find(String name) throws IOException {
    if (!name.equals(LOCAL) && !profiles.containsKey(name)) {
      throw new IOException("there is no profile " + name + "; ./pika profile list shows them");
    }
    return Optional.ofNullable(profiles.get(name));
  }

  public Profiles using(String name) {
    return new Profiles(FORMAT_VERSION, name, profiles);
  }

  public Profiles with(String name, Profile profile) {
    SortedMap<String, Profile> all = new TreeMap<>(profiles);
    all.put(name, profile);
    return new Profiles(FORMAT_VERSION, name, all);
  }

  public Profiles without(String name) {
    SortedMap<String, Profile> all = new TreeMap<>(profiles);
    all.remove(name);
    return new Profiles(FORMAT_VERSION, current.equals(name) ? LOCAL : current, all);
  }
}
