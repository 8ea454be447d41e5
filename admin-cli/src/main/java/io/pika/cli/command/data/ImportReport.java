package io.pika.cli.command.data;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.show.Cells;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.source.ImportResult;
import io.pika.cli.transfer.Tally;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What an import says at its end. */
final class ImportReport {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final double NANOS = 1e9;
  private static final Pattern WITH_LOGIN = Pattern.compile("^(\\w+://|(?=[^/]*:\\d))[^/]*@");

  /** @param targetNoun what the report calls the target */
  record Subject(String source, String targetNoun, RedisAddress target, boolean dryRun) {}

  private final Subject subject;
  private final ImportResult result;
  private final double seconds;

  ImportReport(Subject subject, ImportResult result, long nanos) {
    this.subject = subject;
    this.result = result;
    this.seconds = nanos / NANOS;
  }

  void show(Screen screen) {
    if (screen.form() == OutputForm.JSON) {
      screen.json(json());
    } else {
      sentences(screen);
    }
  }

  private void sentences(Screen screen) {
    Tally tally = result.tally();
    String kinds = tally.byKind().entrySet().stream()
        .map(each -> number(each.getValue()) + " " + each.getKey().name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
    screen.say((subject.dryRun() ? "found " : "") + Cells.count(tally.keys(), "keys")
        + (subject.dryRun() ? "" : String.format(Locale.ROOT, " written in %.1f s", seconds))
        + (kinds.isEmpty() ? "" : ": " + kinds));
    if (tally.commands() > 0) {
      screen.say(
          Cells.count(tally.commands(), "logged commands") + (subject.dryRun() ? " to replay" : " replayed"));
    }
    left(screen, tally.existingKeys(), "already in the table, left unchanged");
    left(screen, tally.expiredKeys(), "already expired");
    left(screen, tally.unmatchedKeys(), "excluded by --match");
    tally.byOtherDatabase().forEach((number, keys) -> left(screen, keys, "of database " + number
        + " left out (--db " + number + ", or --db all)"));
    tally.notes().forEach(screen::say);
    tally.omissions().forEach(each -> screen.say("left out " + each.describe()));
    tally.skipped().all().forEach(each -> screen.say("skipped " + each.describe()));
    tally.refusedCommands().forEach((command, count) -> screen
        .say(command + " refused " + Cells.count(count, "times") + ": " + tally.refusal(command)));
    listed(screen, tally.failedKeys(), tally.failures(), "keys refused by the table");
    if (!result.from().isEmpty()) {
      screen.say("resumed from " + result.from() + "; an earlier run copied the data before it");
    }
    tally.mismatches().forEach(
        each -> screen.say("the " + subject.targetNoun() + " differs from the source by " + each.describe()));
    if (result.compared() > 0 && tally.mismatches().isEmpty()) {
      screen.say(Cells.count(result.compared(), "keys") + " compared with the source: "
          + (result.different().isEmpty()
              ? "all the same"
              : number(result.different().size()) + " different"));
    }
    listed(screen, result.different().size(), result.different(), "keys with differences");
  }

  private static void left(Screen screen, long keys, String why) {
    if (keys > 0) {
      screen.say(Cells.count(keys, "keys") + " " + why);
    }
  }

  private static void listed(Screen screen, long count, List<Tally.Failure> shown, String what) {
    if (count > 0) {
      screen.hint(
          Cells.count(count, what) + (shown.size() < count ? "; the first " + shown.size() : "") + ":");
      shown.forEach(each -> screen.hint("  " + each.key() + ": " + each.reason()));
    }
  }

  private ObjectNode json() {
    Tally tally = result.tally();
    ObjectNode node = JSON.createObjectNode();
    node.put("source", WITH_LOGIN.matcher(subject.source()).replaceFirst("$1"))
        .put(subject.targetNoun(), subject.target().toString()).put("dryRun",
            subject.dryRun());
    node.put("seconds", seconds).put("keys", tally.keys()).put("commands", tally.commands());
    ObjectNode kinds = node.putObject("keysByType");
    tally.byKind().forEach((kind, keys) -> kinds.put(kind.name().toLowerCase(Locale.ROOT), keys));
    node.put("existingKeys", tally.existingKeys()).put("expiredKeys", tally.expiredKeys())
        .put("unmatchedKeys", tally.unmatchedKeys()).put("failedKeys", tally.failedKeys());
    ObjectNode databases = node.putObject("keysOfOtherDatabases");
    tally.byOtherDatabase().forEach((number, keys) -> databases.put(number.toString(), keys));
    ObjectNode refused = node.putObject("refusedCommands");
    tally.refusedCommands().forEach(refused::put);
    node.set("leftOut", JSON.valueToTree(tally.omissions()));
    node.set("skipped", JSON.valueToTree(tally.skipped().all()));
    node.set("mismatches", JSON.valueToTree(tally.mismatches()));
    node.put("compared", result.compared());
    list(node.putArray("failed"), tally.failures());
    list(node.putArray("different"), result.different());
    ArrayNode notes = node.putArray("notes");
    tally.notes().forEach(notes::add);
    node.put("good", result.isGood());
    return node;
  }

  private static void list(ArrayNode to, List<Tally.Failure> failures) {
    failures.forEach(each -> to.addObject().put("key", each.key()).put("reason", each.reason()));
  }

  private static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
