package io.pika.manager;

import io.pika.core.encryption.KeyException;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Write;
import io.pika.core.process.LocalFiles;
import io.pika.core.settings.ProcessArguments;
import io.pika.core.settings.ProcessArguments.Outcome;
import io.pika.core.settings.Settings;
import io.pika.manager.metadata.export.MetadataFile;
import io.pika.manager.metadata.export.MetadataTransfer;
import io.pika.manager.metadata.export.MetadataTransfer.Place;
import io.pika.manager.metadata.export.TransferRefused;
import io.pika.manager.metadatabackup.MetadataRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * {@code ./pika meta}: the manager's metadata to a file, back from it, or into another store. Arguments are {@code export FILE},
 * {@code import FILE} or {@code migrate}, then the manager's own ({@code --config}, {@code --set}), and for {@code migrate} behind
 * {@code --to} those of the other store. {@code restore} takes {@code FILE|- SECONDS REFUSE|ACCEPT} first; see {@link RestoreCommand}.
 */
public final class MetadataMain {
  private static final int FAILED = 1;
  private static final int MISUSE = 2;
  private static final String TO = "--to";
  private static final String JOURNAL = "journal";
  /** For a call to etcd. The setting is for leaders, who must notice soon; here the first call also waits for the client's classes. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private MetadataMain() {}

  /** The arguments are wrong: a text for people, and the exit code. */
  private static final class Misuse extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    Misuse(String text, int exitCode) {
      super(text);
      this.exitCode = exitCode;
    }
  }

  public static void main(String[] arguments) {
    if (System.getProperty("logback.configurationFile") == null) {
      System.setProperty("logback.configurationFile", "pika-meta-logback.xml");
    }
    System.exit(run(arguments));
  }

  private static int run(String[] arguments) {
    try {
      System.out.println(switch (arguments.length == 0 ? "" : arguments[0]) {
        case "export" -> export(file(arguments), settings(rest(arguments, 2)));
        case "import" -> fill(file(arguments), settings(rest(arguments, 2)));
        case "migrate" -> migrate(rest(arguments, 1));
        case "restore" -> restore(arguments);
        default -> throw new Misuse("export FILE, import FILE, migrate or restore", MISUSE);
      });
      return 0;
    } catch (Misuse wrong) {
      System.err.println(wrong.getMessage());
      return wrong.exitCode;
    } catch (TransferRefused | UnsafeSettings | MetadataException | KeyException | IOException trouble) {
      System.err.println("pika: " + trouble.getMessage());
      return FAILED;
    } catch (InterruptedException stopped) {
      return FAILED;
    }
  }

  private static String restore(String[] arguments)
      throws Misuse, IOException, TransferRefused, UnsafeSettings, KeyException, InterruptedException {
    if (arguments.length < 4 || !arguments[2].matches("\\d{1,6}") || !arguments[3].matches("REFUSE|ACCEPT")) {
      throw new Misuse("restore needs a file name or -, a timeout in seconds, and REFUSE or ACCEPT", MISUSE);
    }
    RestoreCommand command = new RestoreCommand(arguments[1].equals("-") ? null : Path.of(arguments[1]),
        Duration.ofSeconds(Integer.parseInt(arguments[2])), MetadataRestore.Loss.valueOf(arguments[3]));
    Settings settings = settings(rest(arguments, 4));
    try (MetadataStore store = open(settings)) {
      return command.run(settings, new Place(store, name(settings)), System.out::println);
    }
  }

  private static Path file(String[] arguments) throws Misuse {
    if (arguments.length < 2) {
      throw new Misuse(arguments[0] + " needs a file name", MISUSE);
    }
    return Path.of(arguments[1]);
  }

  private static String[] rest(String[] arguments, int from) {
    return Arrays.copyOfRange(arguments, from, arguments.length);
  }

  private static Settings settings(String[] arguments) throws Misuse {
    return switch (ProcessArguments.parse(arguments, ManagerSettings.SPEC, "")) {
      case Outcome.Run run -> run.settings();
      case Outcome.Say say -> throw new Misuse(say.text(), say.exitCode());
    };
  }

  /** Also while a manager works: of an embedded store a copy is read, which is good at any time. */
  private static String export(Path file, Settings settings)
      throws IOException, TransferRefused, UnsafeSettings {
    if (settings.get(ManagerSettings.STORE) != MetadataStores.Kind.EMBEDDED) {
      return export(file, settings, directory(settings));
    }
    Path journal = settings.get(ManagerSettings.DIR).resolve(JOURNAL);
    if (!Files.exists(journal)) {
      throw new TransferRefused("there is no metadata in " + settings.get(ManagerSettings.DIR));
    }
    Path copy = Files.createTempDirectory("pika-meta-");
    try {
      Files.copy(journal, copy.resolve(JOURNAL));
      return export(file, settings, copy);
    } finally {
      LocalFiles.deleteTree(copy);
    }
  }

  private static String export(Path file, Settings settings, Path directory)
      throws IOException, TransferRefused, UnsafeSettings {
    try (MetadataStore store = MetadataStores.open(settings, DirectoryDisk.at(directory), PATIENCE)) {
      List<Write.Put> entries = MetadataTransfer.read(new Place(store, name(settings)));
      MetadataFile.write(file, entries);
      return entries.size() + " entries were exported from " + name(settings) + " to " + file
          + "\nThe file contains password and token hashes. Keep it secret.";
    }
  }

  private static String fill(Path file, Settings settings)
      throws IOException, TransferRefused, UnsafeSettings {
    if (MetadataFile.isOpen(file)) {
      System.err.println("warning: other users of this machine can read " + file
          + ", which contains password and token hashes; run chmod 600 on it");
    }
    List<Write.Put> entries = MetadataFile.read(file);
    try (MetadataStore store = open(settings)) {
      MetadataTransfer.fill(new Place(store, name(settings)), entries);
    }
    return entries.size() + " entries were imported into " + name(settings) + "; you can start the managers";
  }

  private static String migrate(String[] arguments)
      throws Misuse, IOException, TransferRefused, UnsafeSettings {
    int to = Arrays.asList(arguments).indexOf(TO);
    if (to < 0) {
      throw new Misuse("migrate needs " + TO + " followed by the settings of the target store", MISUSE);
    }
    Settings from = settings(Arrays.copyOf(arguments, to));
    Settings other = settings(rest(arguments, to + 1));
    if (name(from).equals(name(other))) {
      throw new Misuse("the source and the target are the same store: " + name(from), MISUSE);
    }
    if (from.get(ManagerSettings.STORE) == MetadataStores.Kind.EMBEDDED
        && !Files.exists(from.get(ManagerSettings.DIR).resolve(JOURNAL))) {
      throw new TransferRefused("there is no metadata in " + from.get(ManagerSettings.DIR));
    }
    try (MetadataStore source = open(from); MetadataStore target = open(other)) {
      int entries = MetadataTransfer.migrate(new Place(source, name(from)), new Place(target, name(other)));
      return entries + " entries were migrated from " + name(from) + " to " + name(other)
          + ".\nStart the managers with the new store; they refuse the old one.";
    }
  }

  private static MetadataStore open(Settings settings) throws IOException, UnsafeSettings {
    return MetadataStores.open(settings, DirectoryDisk.at(directory(settings)), PATIENCE);
  }

  /** Where an embedded store is; for etcd one that is there anyway, so that none is made. */
  private static Path directory(Settings settings) {
    return settings.get(ManagerSettings.STORE) == MetadataStores.Kind.EMBEDDED
        ? settings.get(ManagerSettings.DIR)
        : Path.of("").toAbsolutePath();
  }

  private static String name(Settings settings) {
    return switch (settings.get(ManagerSettings.STORE)) {
      case EMBEDDED -> settings.get(ManagerSettings.DIR).toString();
      case ETCD ->
        "etcd " + settings.get(ManagerSettings.ETCD_ENDPOINTS) + settings.get(ManagerSettings.ETCD_PREFIX);
    };
  }
}
