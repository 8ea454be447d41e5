package io.pika.tests.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Parses every {@code pika} command line of the Markdown files with the parser of the CLI or of the benchmarks, and runs none.
 * A line in a code block must be complete. A code span in prose may leave out required arguments and may list alternatives as
 * {@code a|b}. Words in capitals and shell variables stand for any value.
 */
final class DocumentedCommandsTest {
  /** The launcher script handles these itself, so only the verb is checked. */
  private static final Set<String> LAUNCHER_VERBS = Set.of("test", "lint", "soak", "fmt", "build", "package",
      "train");
  /** {@code pika server} passes unknown options to the server, which knows these. */
  private static final Set<String> SERVER_SWITCHES = Set.of("--new-admin-token", "--accept-log-damage",
      "--accept-restored-manager", "--discard-replicated-tables");
  /** Its examples come from the help. */
  private static final String CLI_REFERENCE = "docs/generated/cli.md";

  private static final Pattern SPAN = Pattern.compile("(`+)((?:(?!\\n\\n).)+?)\\1", Pattern.DOTALL);
  private static final String WORD = "(?:'[^']*'|\"[^\"]*\"|<[\\w-]+>|[^\\s'\"|&;()<>])++";
  private static final Pattern BLOCK_TOKEN = tokens(WORD);
  private static final Pattern SPAN_TOKEN = tokens(WORD + "(?:\\|" + WORD + ")*");
  private static final Pattern PROGRAM = Pattern.compile("pika|\\./pika|(.*/)?bin/pika");
  private static final Pattern PREFIX = Pattern.compile("\\w+=.*|\\$|sudo|env|exec|time|nohup|do|then");
  private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z][A-Z_]*(\\.\\.\\.)?|\\$.+|<.+>");
  private static final Pattern OMISSION = Pattern.compile("\\.\\.\\.|…|\\[[A-Z_]+(\\.\\.\\.)?]");
  /** Plus its position, the number that is parsed in place of a placeholder. */
  private static final int SAMPLE = 4200;

  private final CommandLine cli = collectingErrors(cli());
  private final CommandLine bench = collectingErrors(
      BenchMain.create(new Surroundings(Path.of(""), discarded(), discarded())));

  private enum Context {
    BLOCK, SPAN
  }

  /** The arguments of one {@code pika} command, with the file and line where it starts. */
  private record Line(String place, Context context, List<String> arguments) {}

  @Test
  void everyCommandLineInTheDocsParses() throws IOException {
    Path root = root();
    List<Line> lines = new ArrayList<>();
    for (Path page : pages(root)) {
      lines.addAll(lines(root.relativize(page).toString(), Files.readString(page)));
    }

    List<Line> written = lines.stream().filter(line -> !line.place().startsWith(CLI_REFERENCE)).toList();
    assertThat(lines.size() - written.size()).as("lines in " + CLI_REFERENCE).isGreaterThan(150);
    assertThat(written).filteredOn(line -> line.context() == Context.BLOCK).hasSizeGreaterThan(80);
    assertThat(written).filteredOn(line -> line.context() == Context.SPAN).hasSizeGreaterThan(80);
    assertThat(problems(lines)).isEmpty();
  }

  @Test
  void findsCommandsAmongShellSyntax() {
    List<Line> lines = lines("a.md", """
        Run `pika doctor`, or `./pika server
        node|manager`. The Service `pika` is no command.

        ```sh
        PIKA_TOKEN=x ./pika table create shop \\
          --slots 64   # ./pika comment
        cat dump.rdb | bin/pika import - > log 2>&1 && (umask 077; pika audit --subject 'table shop')
        kubectl -n pika exec manager -- pika status
        sudo -u pika /opt/pika/bin/pika top
        sudo ln -s /opt/pika/bin/pika /usr/local/bin/pika
        ```
        """);

    assertThat(lines).map(line -> line.place() + " " + line.arguments()).containsExactlyInAnyOrder(
        "a.md:1 [doctor]", "a.md:1 [server, node]", "a.md:1 [server, manager]",
        "a.md:5 [table, create, shop, --slots, 64]", "a.md:7 [import, -]",
        "a.md:7 [audit, --subject, table shop]", "a.md:8 [status]", "a.md:9 [top]");
  }

  @Test
  void acceptsPlaceholdersAndIncompleteMentions() {
    for (String command : List.of("table set", "import --to", "node replace ID --by ID", "restart NODE...",
        "token create NAME --role ROLE", "COMMAND --help", "bench …", "soak upgrade", "watch table list",
        "watch")) {
      assertThat(problems(lines("a.md", "`pika " + command + "`"))).isEmpty();
    }
  }

  @Test
  void rejectsUnknownCommandsAndOptionsAndBadValues() {
    for (String command : List.of("tabel", "table sett", "table set --read-consistence session",
        "table set NAME --replicas many", "token create --role king", "node drain gateway-1", "tabel --help",
        "import a --replace --skip-existing", "server node --confg a", "watch table lost", "bench nothing",
        "bench run --nothing", "backup create|make")) {
      assertThat(problems(lines("a.md", "\n`pika " + command + "`"))).as(command).isNotEmpty()
          .allMatch(problem -> problem.startsWith("a.md:2: "));
    }
    assertThat(problems(lines("a.md", "```\n./pika table create\n```"))).singleElement().asString()
        .contains("a.md:2", "NAME");
  }

  private static List<Line> lines(String page, String markdown) {
    List<Line> found = new ArrayList<>();
    List<String> text = markdown.lines().toList();
    StringBuilder prose = new StringBuilder();
    StringBuilder command = new StringBuilder();
    boolean inBlock = false;
    int start = 0;
    for (int i = 0; i < text.size(); i++) {
      String line = text.get(i).strip();
      if (line.startsWith("```")) {
        inBlock = !inBlock;
      } else if (inBlock) {
        start = command.isEmpty() ? i + 1 : start;
        command.append(line);
        if (line.endsWith("\\")) {
          command.setCharAt(command.length() - 1, ' ');
        } else {
          found.addAll(commands(page + ":" + start, Context.BLOCK, command.toString()));
          command.setLength(0);
        }
      } else {
        prose.append(line);
      }
      prose.append('\n');
    }
    for (Matcher span = SPAN.matcher(prose); span.find();) {
      long number = 1 + prose.chars().limit(span.start()).filter(each -> each == '\n').count();
      found.addAll(commands(page + ":" + number, Context.SPAN, span.group(2).replace("\\|", "|")));
    }
    return found;
  }

  private static Pattern tokens(String word) {
    return Pattern.compile("#.*|\\d?>&\\d|\\d?(?:>>?|<(?![\\w-]+>)<?)\\s*" + WORD + "|(?<word>" + word
        + ")|(?<separator>[|&;()])");
  }

  /** Splits a shell line into simple commands, without comments and redirections, and keeps those that run pika. */
  private static List<Line> commands(String place, Context context, String shell) {
    List<Line> found = new ArrayList<>();
    List<String> words = new ArrayList<>();
    Matcher token = (context == Context.BLOCK ? BLOCK_TOKEN : SPAN_TOKEN).matcher(shell + "\n;");
    while (token.find()) {
      if (token.group("word") != null) {
        words.add(token.group("word"));
      } else if (token.group("separator") != null) {
        List<String> arguments = argumentsOfPika(words);
        if (!arguments.isEmpty()) {
          alternatives(arguments).forEach(each -> found.add(new Line(place, context, each)));
        }
        words.clear();
      }
    }
    return found;
  }

  /** The word pika also names a user, a namespace and a directory, so it counts only where a program stands. */
  private static List<String> argumentsOfPika(List<String> words) {
    boolean programExpected = true;
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (programExpected && i > 0 && words.get(i - 1).equals("-u")) {
        continue;
      }
      if (word.equals("./pika") || (programExpected && PROGRAM.matcher(word).matches())) {
        return List.copyOf(words.subList(i + 1, words.size()));
      }
      programExpected = word.equals("--")
          || (programExpected && (word.equals("-u") || PREFIX.matcher(word).matches()));
    }
    return List.of();
  }

  /** One list without quotes for each combination of the words that have the form {@code a|b}. */
  private static List<List<String>> alternatives(List<String> words) {
    if (words.isEmpty()) {
      return List.of(List.of());
    }
    String first = words.getFirst();
    String unquoted = first.replaceAll("'([^']*)'|\"([^\"]*)\"", "$1$2");
    List<String> choices = first.equals(unquoted) ? List.of(first.split("\\|", -1)) : List.of(unquoted);
    return choices.stream().flatMap(choice -> alternatives(words.subList(1, words.size())).stream()
        .map(rest -> Stream.concat(Stream.of(choice), rest.stream()).toList())).toList();
  }

  private List<String> problems(List<Line> lines) {
    return lines.stream().flatMap(line -> errors(line.context(), line.arguments()).stream()
        .map(error -> line.place() + ": pika " + String.join(" ", line.arguments()) + ": " + error)).toList();
  }

  private List<String> errors(Context context, List<String> written) {
    if (LAUNCHER_VERBS.contains(written.getFirst())) {
      return List.of();
    }
    boolean benchmark = written.getFirst().equals("bench");
    List<String> arguments = new ArrayList<>();
    for (String word : written.subList(benchmark ? 1 : 0, written.size())) {
      if (!OMISSION.matcher(word).matches()) {
        arguments.add(PLACEHOLDER.matcher(word).matches() ? sample(arguments.size()) : word);
      }
    }
    boolean mayBeIncomplete = context == Context.SPAN
        || written.stream().anyMatch(OMISSION.asMatchPredicate());
    List<ParseResult> levels = parse(benchmark ? bench : cli, arguments);
    List<String> errors = new ArrayList<>();
    for (ParseResult level : levels) {
      level.errors().stream().filter(error -> !(error instanceof UnmatchedArgumentException))
          .filter(error -> !(mayBeIncomplete && error instanceof MissingParameterException))
          .forEach(error -> errors.add(String.valueOf(error.getMessage())));
      level.unmatched().stream().filter(word -> !isAllowed(level, word, arguments))
          .forEach(word -> errors.add("unknown argument " + word));
    }
    ParseResult last = levels.getLast();
    if (last.commandSpec().qualifiedName().equals("pika watch")) {
      List<String> watched = last.commandSpec().positionalParameters().getFirst().getValue();
      if (!watched.isEmpty() && !isSample(watched.getFirst(), arguments)) {
        errors.addAll(errors(context, List.copyOf(watched)));
      }
    }
    return errors.stream().distinct().toList();
  }

  /** Whether an argument that the parser did not match is a server's switch or a placeholder for a subcommand. */
  private static boolean isAllowed(ParseResult level, String word, List<String> arguments) {
    return level.commandSpec().subcommands().isEmpty()
        ? level.commandSpec().qualifiedName().equals("pika server") && SERVER_SWITCHES.contains(word)
        : isSample(word, arguments);
  }

  /** The result of each command and subcommand. A placeholder for one of several words becomes the first of them. */
  private static List<ParseResult> parse(CommandLine parser, List<String> arguments) {
    List<ParseResult> levels = Stream.iterate(parser.parseArgs(arguments.toArray(String[]::new)),
        Objects::nonNull, ParseResult::subcommand).toList();
    for (Exception error : levels.getLast().errors()) {
      if (error instanceof ParameterException invalid && invalid.getArgSpec() != null
          && invalid.getArgSpec().completionCandidates() != null && isSample(invalid.getValue(), arguments)) {
        List<String> corrected = new ArrayList<>(arguments);
        corrected.set(arguments.indexOf(invalid.getValue()),
            invalid.getArgSpec().completionCandidates().iterator().next());
        return parse(parser, corrected);
      }
    }
    return levels;
  }

  private static String sample(int position) {
    return String.valueOf(SAMPLE + position);
  }

  private static boolean isSample(String word, List<String> arguments) {
    return sample(arguments.indexOf(word)).equals(word);
  }

  /** Otherwise a missing argument would hide an unknown option. */
  private static CommandLine collectingErrors(CommandLine command) {
    command.getCommandSpec().parser().collectErrors(true).expandAtFiles(false);
    command.getSubcommands().values().forEach(DocumentedCommandsTest::collectingErrors);
    return command;
  }

  private static CommandLine cli() {
    Screen screen = new Screen(discarded(), discarded(), Screen.TerminalTraits.NONE);
    return PikaCommand.create(new io.pika.cli.command.Surroundings(screen, Map.of(), Path.of(""), Path.of(""),
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "1"));
  }

  private static PrintWriter discarded() {
    return new PrintWriter(Writer.nullWriter());
  }

  private static List<Path> pages(Path directory) throws IOException {
    List<Path> pages = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.sorted().toList()) {
        String name = entry.getFileName().toString();
        if (name.endsWith(".md")) {
          pages.add(entry);
        } else if (Files.isDirectory(entry) && !name.matches("\\..*|target|node_modules")) {
          pages.addAll(pages(entry));
        }
      }
    }
    return pages;
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("mvnw"))) {
      here = Objects.requireNonNull(here.getParent(), "the tests run inside the project");
    }
    return here;
  }
}
