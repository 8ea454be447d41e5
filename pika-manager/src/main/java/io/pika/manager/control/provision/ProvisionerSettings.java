package io.pika.manager.control.provision;

import io.pika.core.process.ProcessDirectory;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The manager's settings that select and configure the provisioner. */
public final class ProvisionerSettings {
  public static final Setting<Kind> PROVISIONER = Setting.choice("provisioner", Kind.NONE,
      "Who starts compute nodes. None: you or a service manager. Local: the leading manager, as processes on its own machine."
          + " Kubernetes: the leading manager, as pods.")
      .since("0.2");
  public static final Setting<Path> DIR = Setting.path("provisioner-dir", "data/pool",
      "Where the local provisioner keeps each process's data (compute-N/), log (logs/) and pid file (run/). One for each manager.")
      .since("0.2");
  public static final Setting<Path> COMMAND_FILE = Setting.path("provisioner-command-file", "",
      "File with the command that starts a node, one argument per line; required for the local provisioner. It is read for every start,"
          + " and --set arguments for name, roles, dir, ports and the ticket are appended.")
      .since("0.2");

  /** The available provisioners. */
  public enum Kind {
    NONE, LOCAL, KUBERNETES
  }

  private ProvisionerSettings() {}

  /**
   * Creates the provisioner that the settings select.
   *
   * @param poolSize how many of the requested processes are idle spares
   * @param clusterSecret signs the tickets of the processes; empty if the cluster has none
   * @throws IllegalArgumentException if the settings are incomplete; the message is for the operator
   */
  public static Provisioner open(Settings settings, int poolSize, String clusterSecret,
      Supplier<Provisioner> kubernetes) {
    return switch (settings.get(PROVISIONER)) {
      case NONE -> new Provisioner.None();
      case KUBERNETES -> kubernetes.get();
      case LOCAL -> {
        Path command = settings.get(COMMAND_FILE);
        if (!Files.isRegularFile(command)) {
          throw new IllegalArgumentException(
              "provisioner local needs provisioner-command-file, and \"" + command + "\" is not a file");
        }
        yield new LocalProvisioner(
            revision -> new ProcessPool(new ProcessDirectory(settings.get(DIR).toAbsolutePath()), command,
                revision, poolSize,
                clusterSecret));
      }
    };
  }
}
