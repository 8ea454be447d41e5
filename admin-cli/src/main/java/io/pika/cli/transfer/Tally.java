package io.pika.cli.transfer;

import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.show.Cells;
import io.pika.proxy.rdb.RdbType.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What became of everything, in numbers. Safe for all threads. */
public final class Tally {
  private static final int SHOWN_MAX = 100;
  private static final int NAME_SHOWN = 100;

  /** A key that the table refused. */
  public record Failure(String key, String reason) {}

  private final OnRefusal onRefusal;
  private final Map<Kind, Long> written = new EnumMap<>(Kind.class);
  private final Map<Long, Long> otherDatabases = new TreeMap<>();
  private final Map<String, Long> refusedCommands = new TreeMap<>();
  private final Map<String, String> refusals = new TreeMap<>();
  private final List<Failure> failures = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final Omissions omissions = new Omissions();
  private final Omissions skipped = new Omissions();
  private final List<Omissions.Omission> mismatches = new ArrayList<>();
  private final Set<String> earlierLosses = new TreeSet<>();
  private final Set<Long> otherDatabasesWithData = new TreeSet<>();
  private long keys;
  private long existing;
  private long unmatched;
  private long expired;
  private long failed;
  private long commands;

  public Tally(OnRefusal onRefusal) {
    this.onRefusal = onRefusal;
  }

  public void stopIfAsked(String refusal) throws RedisTrouble {
    if (onRefusal == OnRefusal.STOP) {
      throw new RedisTrouble(refusal);
    }
  }

  public synchronized void written(Kind kind) {
    written.merge(kind, 1L, Long::sum);
    keys++;
  }

  synchronized void existing() {
    existing++;
  }

  public synchronized void unmatched() {
    unmatched++;
  }

  public synchronized void expired() {
    expired++;
  }

  public synchronized void otherDatabase(long number, long count) {
    otherDatabases.merge(number, count, Long::sum);
    if (count > 0) {
      otherDatabasesWithData.add(number);
    }
  }

  /** Counts a logged command of a database that is not imported. */
  public synchronized void otherDatabaseCommand(long number) {
    skipped.add("logged commands of other databases (see --db)", 1, "database " + number);
    otherDatabasesWithData.add(number);
  }

  public synchronized List<Long> otherDatabasesWithData() {
    return List.copyOf(otherDatabasesWithData);
  }

  synchronized void failed(byte[] key, String reason) throws RedisTrouble {
    stopIfAsked("the table refuses the key " + shown(key) + ": " + reason);
    failed++;
    if (failures.size() < SHOWN_MAX) {
      failures.add(new Failure(shown(key), reason));
    }
  }

  public synchronized void commands(long count) {
    commands += count;
  }

  public synchronized void refused(String command, String reason) throws RedisTrouble {
    stopIfAsked("the table refuses " + command + ": " + reason);
    refusedCommands.merge(command, 1L, Long::sum);
    refusals.putIfAbsent(command, reason);
  }

  /** Records what cannot be copied; the import will not succeed. @param what a plural noun phrase */
  public void leftOut(String what, long count, String name) throws RedisTrouble {
    stopIfAsked("cannot import " + what + ": " + name);
    omissions.add(what, count, name);
  }

  public List<Omissions.Omission> omissions() {
    return omissions.all();
  }

  /** What is left out without failing the import. */
  public Omissions skipped() {
    return skipped;
  }

  /** Records a finding of the final comparison; the import will not succeed. */
  public synchronized void mismatch(Omissions.Omission found) {
    mismatches.add(found);
  }

  public synchronized List<Omissions.Omission> mismatches() {
    return List.copyOf(mismatches);
  }

  /** Takes over the {@link #losses} of an interrupted run. */
  public synchronized void resume(List<String> losses) {
    earlierLosses.addAll(losses);
    losses.forEach(loss -> note("an earlier run left out " + loss));
  }

  /** One line for each kind of thing that was refused or left out, by this run or an earlier one. */
  public synchronized List<String> losses() {
    Set<String> losses = new TreeSet<>(earlierLosses);
    omissions.all().forEach(
        each -> losses.add(Cells.count(each.count(), each.what()) + ", such as " + each.names().getFirst()));
    refusedCommands.forEach((command, count) -> losses.add(Cells.count(count, command + " commands")));
    if (failed > 0) {
      losses.add(Cells.count(failed, "keys") + ", such as " + failures.getFirst().key());
    }
    return List.copyOf(losses);
  }

  /** Something that a person should know, once. */
  public synchronized void note(String text) {
    if (!notes.contains(text) && notes.size() < SHOWN_MAX) {
      notes.add(text);
    }
  }

  public synchronized long keys() {
    return keys;
  }

  public synchronized long commands() {
    return commands;
  }

  public synchronized long existingKeys() {
    return existing;
  }

  public synchronized long unmatchedKeys() {
    return unmatched;
  }

  public synchronized long expiredKeys() {
    return expired;
  }

  public synchronized long failedKeys() {
    return failed;
  }

  public synchronized Map<Kind, Long> byKind() {
    return new EnumMap<>(written);
  }

  public synchronized Map<Long, Long> byOtherDatabase() {
    return new TreeMap<>(otherDatabases);
  }

  public synchronized Map<String, Long> refusedCommands() {
    return new TreeMap<>(refusedCommands);
  }

  /** The table's words about a command that it refused, the first time. */
  public synchronized String refusal(String command) {
    return refusals.getOrDefault(command, "");
  }

  /** The first of them. */
  public synchronized List<Failure> failures() {
    return List.copyOf(failures);
  }

  public synchronized List<String> notes() {
    return List.copyOf(notes);
  }

  /** A key for people: what cannot be printed as its number. */
  public static String shown(byte[] key) {
    StringBuilder text = new StringBuilder();
    for (char each : new String(key, 0, Math.min(key.length, NAME_SHOWN), StandardCharsets.ISO_8859_1)
        .toCharArray()) {
      text.append(
          each > ' ' && each < 127 && each != '\\' ? String.valueOf(each) : "\\x%02x".formatted((int) each));
    }
    return key.length > NAME_SHOWN ? text + "... (" + key.length + " bytes)" : text.toString();
  }
}
