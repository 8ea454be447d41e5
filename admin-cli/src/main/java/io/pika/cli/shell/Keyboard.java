package io.pika.cli.shell;

import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.protocol.InlineCommand;
import io.pika.proxy.protocol.ProtocolException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/**
 * Commands that a person types: with editing, completion and a history. Ctrl-C ends a command that waits or listens by ending its
 * connection; Ctrl-D ends the shell.
 */
public final class Keyboard {
  /** They have passwords in them and are not written down. */
  private static final Set<String> SECRET = Set.of("auth", "hello", "acl", "migrate");
  private static final Set<String> LEAVE = Set.of("quit", "exit");
  private static final int HELP_LINES = 40;

  private final Terminal terminal;
  private final Conversation conversation;
  private final Shell shell;
  private final LineReader reader;

  /** @param history where lines are kept; null: nowhere */
  public Keyboard(Terminal terminal, Conversation conversation, Shell shell, @Nullable Path history)
      throws IOException {
    this.terminal = terminal;
    this.conversation = conversation;
    this.shell = shell;
    this.reader = LineReaderBuilder.builder().terminal(terminal).appName("pika")
        .parser(new DefaultParser().escapeChars(null))
        .completer((_, line, candidates) -> complete(line, candidates))
        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
        .option(LineReader.Option.CASE_INSENSITIVE, true)
        .history(new WithoutSecrets()).build();
    if (history != null) {
      keepPrivate(history);
      reader.setVariable(LineReader.HISTORY_FILE, history);
      reader.getHistory().attach(reader);
    }
  }

  private static final class WithoutSecrets extends DefaultHistory {
    @Override
    public void add(Instant time, String line) {
      if (!SECRET.contains(firstWord(line))) {
        super.add(time, line);
      }
    }
  }

  private static String firstWord(String line) {
    return line.strip().split("\\s+", 2)[0].toLowerCase(Locale.ROOT);
  }

  private static void keepPrivate(Path history) throws IOException {
    if (!Files.exists(history)) {
      Files.createFile(history,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
  }

  /** Until the person leaves. */
  public void run() {
    while (true) {
      try {
        String line = reader.readLine(prompt());
        if (!obey(line.strip())) {
          return;
        }
      } catch (UserInterruptException cleared) {
        continue; // Ctrl-C at the prompt throws the line away
      } catch (EndOfFileException left) {
        return;
      }
    }
  }

  /** {@code shop> }, {@code shop(TX)> }: as redis-cli has it, with the table instead of the address. */
  private String prompt() {
    return conversation.table() + (conversation.inTransaction() ? "(TX)> " : "> ");
  }

  /** @return false to leave */
  private boolean obey(String line) {
    String first = firstWord(line);
    if (first.isEmpty()) {
      return true;
    }
    if (LEAVE.contains(first)) {
      return false;
    }
    if (first.equals("help") || first.equals("?")) {
      help(line.substring(first.length()));
    } else {
      say(line);
    }
    return true;
  }

  private void say(String line) {
    try {
      say(InlineCommand.split(line.getBytes(StandardCharsets.UTF_8)));
    } catch (ProtocolException unbalanced) {
      tell("a quote is not closed, or is not followed by a space");
    }
  }

  private void say(List<byte[]> words) {
    AtomicBoolean stopped = new AtomicBoolean();
    Terminal.SignalHandler before = terminal.handle(Terminal.Signal.INT, _ -> {
      stopped.set(true);
      conversation.close();
    });
    try {
      if (conversation.isOpen() || reconnect("the connection was closed")) {
        shell.run(words);
      }
    } catch (RedisTrouble odd) {
      tell(odd.getMessage());
    } catch (IOException broken) {
      if (stopped.get()) {
        tell("");
        reconnect("");
      } else {
        reconnect(
            "the connection broke (" + broken.getMessage() + "): this command may or may not have run");
      }
    } finally {
      terminal.handle(Terminal.Signal.INT, before);
    }
  }

  /** @param why empty: the person wanted it */
  private boolean reconnect(String why) {
    String lost = conversation.inTransaction() ? "; the transaction was discarded" : "";
    try {
      if (!why.isEmpty()) {
        tell(why + lost);
      } else if (!lost.isEmpty()) {
        tell("the transaction was discarded");
      }
      conversation.connect();
      if (!why.isEmpty()) {
        tell("connected to " + conversation.node());
      }
      return lost.isEmpty();
    } catch (RedisTrouble refused) {
      tell("no longer logged in: " + refused.getMessage());
    } catch (IOException unreachable) {
      tell(unreachable.getMessage());
    }
    return false;
  }

  private void help(String about) {
    if (about.isBlank()) {
      tell(
          "help GET describes a command; help H lists the commands that start with H. Tab completes, Ctrl-C cancels a"
              + " command, and Ctrl-D or quit exits. See docs/generated/commands.md.");
      return;
    }
    List<String> lines = CommandHelp.lines(about);
    lines.stream().limit(HELP_LINES).forEach(this::tell);
    if (lines.isEmpty() || lines.size() > HELP_LINES) {
      tell(lines.isEmpty() ? "there is no command " + about.strip() : lines.size() - HELP_LINES + " more");
    }
  }

  private void complete(ParsedLine line, List<Candidate> candidates) {
    List<String> before = line.words().subList(0, line.wordIndex());
    String begun = line.word().substring(0, Math.min(line.wordCursor(), line.word().length()));
    boolean small = !begun.isEmpty() && begun.equals(begun.toLowerCase(Locale.ROOT));
    for (CommandHelp.Entry entry : CommandHelp.next(before)) {
      String name = small ? entry.name().toLowerCase(Locale.ROOT) : entry.name();
      candidates.add(new Candidate(name, name, null, entry.summary(), null, null, true));
    }
  }

  private void tell(@Nullable String line) {
    terminal.writer().println(line);
    terminal.flush();
  }
}
