package io.pika.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says what a mistyped command probably meant. picocli ranks by shared pairs of letters, which takes "craete" for "delete". */
final class Suggestions {
  private static final List<Set<String>> SYNONYMS = List.of(
      Set.of("drop", "delete", "remove", "rm", "del", "destroy", "revoke"),
      Set.of("create", "add", "new", "make"),
      Set.of("list", "ls"), Set.of("show", "get", "describe", "info"), Set.of("set", "update", "edit"),
      Set.of("up", "start"), Set.of("down", "stop"));
  private static final int MAX_WORD_CHARS = 64;

  private Suggestions() {}

  /** The lines for a wrong command line: the cause, and what may have been meant. */
  static List<String> explain(ParameterException wrong) {
    if (!(wrong instanceof UnmatchedArgumentException unmatched) || unmatched.getUnmatched().isEmpty()) {
      return List.of("pika: " + wrong.getMessage());
    }
    CommandLine command = wrong.getCommandLine();
    String word = unmatched.getUnmatched().getFirst();
    String prefix = command.getCommandSpec().qualifiedName() + " ";
    List<String> lines = new ArrayList<>();
    List<String> meant;
    if (unmatched.isUnknownOption() || command.getSubcommands().isEmpty()) {
      lines.add("pika: " + wrong.getMessage());
      meant = unmatched.isUnknownOption()
          ? closest(word.replaceFirst("=.*", ""), command.getCommandSpec().optionsMap().keySet())
          : List.of();
    } else {
      lines.add("pika: there is no command " + prefix + word);
      meant = closest(word, command.getSubcommands().keySet()).stream()
          .map(name -> command.getSubcommands().get(name)).map(each -> prefix + each.getCommandName())
          .distinct()
          .toList();
    }
    if (!meant.isEmpty()) {
      lines.add(meant.stream().collect(Collectors.joining(" or ", "Did you mean: ", "?")));
    }
    return List.copyOf(lines);
  }

  /** Synonyms; else the names with the fewest typing errors; else those that begin with the word. */
  static List<String> closest(String given, Collection<String> names) {
    String word = given.substring(0, Math.min(given.length(), MAX_WORD_CHARS)).toLowerCase(Locale.ROOT);
    List<String> synonyms = names.stream()
        .filter(name -> SYNONYMS.stream().anyMatch(group -> group.contains(word) && group.contains(name)))
        .toList();
    if (!synonyms.isEmpty()) {
      return synonyms;
    }
    int least = names.stream().mapToInt(name -> distance(word, name)).min().orElse(0);
    return least <= Math.max(1, word.replace("-", "").length() / 3)
        ? names.stream().filter(name -> distance(word, name) == least).toList()
        : names.stream().filter(name -> name.startsWith(word)).toList();
  }

  /** The optimal string alignment distance, in which two swapped letters are one error. */
  private static int distance(String from, String to) {
    int[][] cost = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int replace = cost[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        cost[i][j] = Math.min(replace, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
        if (i > 1 && j > 1 && from.charAt(i - 1) == to.charAt(j - 2)
            && from.charAt(i - 2) == to.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[from.length()][to.length()];
  }
}
