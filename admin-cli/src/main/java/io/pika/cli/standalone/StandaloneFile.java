package io.pika.cli.standalone;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@code standalone.yaml} of a directory, as {@code up} reads it before it starts the server. */
public final class StandaloneFile {
  private final Settings settings;

  private StandaloneFile(Settings settings) {
    this.settings = settings;
  }

  /** Fails with every line that the server would refuse. A missing file sets nothing. */
  public static StandaloneFile read(ClusterDir dir) throws IOException, LocalTrouble {
    Path path = dir.settings(new Member.Standalone());
    StandaloneFile file;
    try {
      file = new StandaloneFile(
          Settings.load(StandaloneSettings.SPEC, Files.exists(path) ? path : null, List.of()));
    } catch (SettingsException refused) {
      throw new LocalTrouble("the settings are not valid; nothing was changed", refused.problems());
    }
    Optional<Path> named = file.get(StandaloneSettings.DIR).map(dir.root()::resolve);
    if (named.isPresent() && !(Files.exists(named.get()) && Files.isSameFile(named.get(), dir.root()))) {
      throw new LocalTrouble(file.settings.origin(StandaloneSettings.DIR) + ": dir names another directory",
          List.of("./pika up keeps the data beside its settings. Remove the line, and give --dir instead."));
    }
    return file;
  }

  /** Empty unless the file sets it. */
  public <T> Optional<T> get(Setting<T> setting) {
    return settings.origin(setting).equals("default") ? Optional.empty() : Optional.of(settings.get(setting));
  }

  /**
   * The value of an option of {@code up} that the file can also set; null if neither gives it.
   *
   * @param inFile the file's value, spelled as the option's
   * @throws LocalTrouble if they differ, because the next start would otherwise change the server again
   */
  public <T> @Nullable T merge(Setting<?> setting, Optional<T> inFile, String option, @Nullable T given)
      throws LocalTrouble {
    if (given != null && inFile.isPresent() && !given.equals(inFile.get())) {
      throw new LocalTrouble(option + " contradicts " + setting.name() + " in " + settings.origin(setting),
          List.of("Nothing was changed. Edit the file, or leave out the option."));
    }
    return inFile.orElse(given);
  }
}
