package io.pika.cli;

import io.pika.cli.command.monitoring.WebhookCommands;
import io.pika.cli.command.backup.StoreCheckCommand;
import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.access.AccountCommands;
import io.pika.cli.command.access.AuditCommand;
import io.pika.cli.command.access.LoginCommand;
import io.pika.cli.command.access.ProfileCommands;
import io.pika.cli.command.access.TokenCommands;
import io.pika.cli.command.access.UserCommands;
import io.pika.cli.command.backup.BackupCommands;
import io.pika.cli.command.backup.ObjectStoreCommands;
import io.pika.cli.command.backup.RecoverCommand;
import io.pika.cli.command.backup.StandbyCommands;
import io.pika.cli.command.cluster.MetaCommands;
import io.pika.cli.command.cluster.NodeCommands;
import io.pika.cli.command.cluster.RegionCommands;
import io.pika.cli.command.cluster.RestartCommand;
import io.pika.cli.command.cluster.RevisionCommands;
import io.pika.cli.command.cluster.UpgradeCommands;
import io.pika.cli.command.cluster.WalCommands;
import io.pika.cli.command.data.ChangesCommand;
import io.pika.cli.command.data.ConnectionStringCommand;
import io.pika.cli.command.data.ExportCommand;
import io.pika.cli.command.data.ImportCommand;
import io.pika.cli.command.data.RestoreKeysCommand;
import io.pika.cli.command.data.ShellCommand;
import io.pika.cli.command.help.CompletionCommand;
import io.pika.cli.command.help.VersionCommand;
import io.pika.cli.command.job.JobCommands;
import io.pika.cli.command.monitoring.DoctorCommand;
import io.pika.cli.command.monitoring.HistoryCommand;
import io.pika.cli.command.monitoring.ServerlessCommand;
import io.pika.cli.command.monitoring.StatusCommand;
import io.pika.cli.command.monitoring.TimelineCommand;
import io.pika.cli.command.monitoring.TopCommand;
import io.pika.cli.command.monitoring.WatchCommand;
import io.pika.cli.command.placement.BalancingCommand;
import io.pika.cli.command.placement.FailoverCommands;
import io.pika.cli.command.placement.KeyRangeCommands;
import io.pika.cli.command.placement.RaftCommand;
import io.pika.cli.command.placement.RebalanceCommand;
import io.pika.cli.command.placement.SlotCommands;
import io.pika.cli.command.process.ComputeTicketCommand;
import io.pika.cli.command.process.DownCommand;
import io.pika.cli.command.process.LogsCommand;
import io.pika.cli.command.process.ServerCommand;
import io.pika.cli.command.process.UpCommand;
import io.pika.cli.command.table.ReadConsistencyCommand;
import io.pika.cli.command.table.RelocateCommand;
import io.pika.cli.command.table.ReshardCommand;
import io.pika.cli.command.table.RestoreCommands;
import io.pika.cli.command.table.ScaleCommand;
import io.pika.cli.command.table.TableCommands;
import io.pika.cli.command.table.TableSetCommand;
import io.pika.cli.command.table.TestBranchCommand;
import io.pika.cli.command.tenant.EncryptionCommands;
import io.pika.cli.command.tenant.TenantCommands;
import io.pika.cli.command.tenant.UsageCommand;
import io.pika.cli.dev.DevCommand;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.Screen;
import io.pika.core.text.SecretText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./pika} itself: the list of its commands, and what becomes of their errors. */
@Command(name = "pika", mixinStandardHelpOptions = true, description = "Run and manage Pika Serverless, a Redis-compatible database.", synopsisSubcommandLabel = "COMMAND", footer = {
    "", "First steps:",
    "  ./pika dev                                      # a server for development, on port 6379",
    "  ./pika up                                       # a manager and three nodes",
    "  redis-cli -p 9221 set greeting hello             any node, any Redis client",
    "  ./pika table create shop --slots 64 --password-prompt",
    "  ./pika shell shop                               # run Redis commands", "  ./pika status",
    "  ./pika down                                     # stop and keep the data", "", "Serverless tables:",
    "  ./pika up --serverless",
    "  ./pika table create app --serverless --password-prompt",
    "  ./pika table branch app app-before --at 10m",
    "  ./pika tenant create acme --password-prompt", "",
    "Also: ./pika train, ./pika bench (docs/performance.md), ./pika test, ./pika fmt (CONTRIBUTING.md). Every command has --help.",
    "Exit codes: 0 success, 1 failure, 2 usage error, 3 manager unreachable, 4 request rejected, 5 permission denied."})
public final class PikaCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  private PikaCommand() {}

  /** Runs one command line. Building all commands by reflection takes longer than most of them run, so it builds only the named one. */
  public static int execute(Surroundings surroundings, String... arguments) {
    List<Object> all = commands(surroundings);
    List<Object> named = all.stream()
        .filter(command -> arguments.length > 0 && runsAlone(command, arguments[0])).toList();
    CommandLine root = create(surroundings, named.isEmpty() ? all : named);
    // The arguments of the command that dev runs are not ours to read.
    if (named.stream().anyMatch(DevCommand.class::isInstance)) {
      root.setExpandAtFiles(false);
      Objects.requireNonNull(root.getSubcommands().get("dev")).setStopAtPositional(true);
    }
    return root.execute(arguments);
  }

  private static boolean runsAlone(Object command, String name) {
    return !(command instanceof CompletionCommand)
        && Objects.requireNonNull(command.getClass().getAnnotation(Command.class)).name().equals(name);
  }

  /** The whole command line, ready to execute. */
  public static CommandLine create(Surroundings surroundings) {
    return create(surroundings, commands(surroundings));
  }

  private static List<Object> commands(Surroundings surroundings) {
    return List.of(
        new DevCommand(surroundings),
        new UpCommand(surroundings),
        new DownCommand(surroundings),
        new RestartCommand(surroundings),
        new ServerCommand(surroundings),
        new ComputeTicketCommand(surroundings),
        new StatusCommand(surroundings),
        new TopCommand(surroundings),
        new DoctorCommand(surroundings),
        new LogsCommand(surroundings),
        new LoginCommand(surroundings),
        new ProfileCommands.Logout(surroundings),
        new ProfileCommands(surroundings),
        new ConnectionStringCommand(surroundings),
        new TableCommands(surroundings),
        new UserCommands(surroundings),
        new TenantCommands(surroundings),
        new UsageCommand(surroundings),
        new EncryptionCommands(surroundings),
        new RevisionCommands(surroundings),
        new RegionCommands(surroundings), new StandbyCommands(surroundings),
        new NodeCommands(surroundings),
        new ServerlessCommand(surroundings),
        new RaftCommand(surroundings),
        new RecoverCommand(surroundings),
        new ObjectStoreCommands(surroundings),
        new WalCommands(surroundings),
        new UpgradeCommands(surroundings),
        new FailoverCommands(surroundings),
        new SlotCommands(surroundings),
        new KeyRangeCommands(surroundings),
        new BalancingCommand(surroundings),
        new RebalanceCommand(surroundings),
        new JobCommands(surroundings),
        new BackupCommands(surroundings),
        new TokenCommands(surroundings),
        new AccountCommands(surroundings),
        new AuditCommand(surroundings),
        new TimelineCommand(surroundings),
        new WebhookCommands(surroundings),
        new HistoryCommand(surroundings),
        new ShellCommand(surroundings),
        new ImportCommand(surroundings),
        new ExportCommand(surroundings),
        new ChangesCommand(surroundings),
        new MetaCommands(surroundings),
        new WatchCommand(surroundings, PikaCommand::create),
        new CompletionCommand(surroundings),
        new VersionCommand(surroundings));
  }

  private static CommandLine create(Surroundings surroundings, List<Object> commands) {
    CommandLine root = new CommandLine(new PikaCommand());
    commands.forEach(root::addSubcommand);
    CommandLine table = root.getSubcommands().get("table");
    if (table != null) {
      table.addSubcommand(new TableSetCommand(surroundings)).addSubcommand(new RelocateCommand(surroundings))
          .addSubcommand(new ReadConsistencyCommand(surroundings))
          .addSubcommand(new ScaleCommand(surroundings))
          .addSubcommand(new ReshardCommand(surroundings))
          .addSubcommand(new RestoreCommands.Restore(surroundings))
          .addSubcommand(new RestoreKeysCommand(surroundings))
          .addSubcommand(new TestBranchCommand(surroundings))
          .addSubcommand(new RestoreCommands.Reset(surroundings));
    }
    CommandLine store = root.getSubcommands().get("object-store");
    if (store != null) {
      store.addSubcommand(new StoreCheckCommand(surroundings));
    }
    CommandGroups.apply(root);
    root.getCommandSpec().version("pika " + surroundings.version());
    Screen screen = surroundings.screen();
    root.setOut(screen.out());
    root.setErr(screen.err());
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setUsageHelpAutoWidth(true);
    root.setExecutionExceptionHandler((trouble, command, parsed) -> explain(trouble, screen));
    root.setParameterExceptionHandler((wrong, arguments) -> misuse(wrong, screen));
    return root;
  }

  /** Without a command: what there is. */
  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  private static int misuse(ParameterException wrong, Screen screen) {
    CommandLine command = wrong.getCommandLine();
    Suggestions.explain(wrong).forEach(screen::hint);
    screen.hint("./" + command.getCommandSpec().qualifiedName() + " --help shows the usage");
    return ExitCode.USAGE;
  }

  private static int explain(Exception trouble, Screen screen) throws Exception {
    return switch (trouble) {
      case ParameterException wrong -> misuse(wrong, screen);
      case ApiException refused -> {
        screen.hint("pika: " + refused.getMessage());
        yield switch (refused.kind()) {
          case UNREACHABLE, BROKEN -> ExitCode.UNREACHABLE;
          case REFUSED -> ExitCode.REFUSED;
          case NOT_PERMITTED -> ExitCode.NOT_PERMITTED;
          case FAILED -> ExitCode.FAILED;
        };
      }
      case LocalTrouble local -> {
        screen.hint("pika: " + local.getMessage());
        local.details().forEach(line -> screen.hint("  " + line));
        yield ExitCode.FAILED;
      }
      case SecretText.MalformedException malformed -> {
        screen.hint("pika: " + malformed.getMessage());
        yield ExitCode.USAGE;
      }
      case InterruptedException stop -> ExitCode.INTERRUPTED;
      case IOException disk -> {
        screen.hint("pika: " + said(disk));
        yield ExitCode.FAILED;
      }
      default -> throw trouble; // a bug of ours: its stack trace is what somebody needs
    };
  }

  /** Exceptions of files have a path for a message; say what happened too. */
  private static @Nullable String said(IOException trouble) {
    return switch (trouble) {
      case AccessDeniedException denied -> "no permission for " + denied.getFile();
      case FileSystemException file -> file.getClass().getSimpleName().replace("Exception", "") + ": "
          + file.getMessage();
      default -> trouble.getMessage();
    };
  }
}
