package io.pika.cli.command.process;

import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.TextTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * The servers that have left data in an object store, and which of them to recover.
 *
 * @param keyErrors by cluster id: why the master key does not fit; empty if it does
 */
record LostServers(String location, Map<String, String> keyErrors) {
  boolean hasKey(String id) {
    return keyErrors.getOrDefault(id, "").isEmpty();
  }

  LocalTrouble wrongKey(String id) {
    return new LocalTrouble("cannot decrypt the data of " + id + ": " + keyErrors.get(id),
        List.of(
            "Nothing was recovered. Give your copy of the lost server's master.key with --master-key-file."));
  }

  /** The one server whose tables no other has taken over. Takes the entries of {@code GET /recovery}, and never guesses. */
  String choose(List<JsonNode> tables) throws LocalTrouble {
    List<String> owners = owners(tables);
    List<String> candidates = (owners.isEmpty() ? List.copyOf(keyErrors.keySet()) : owners).stream()
        .filter(this::hasKey).toList();
    if (candidates.isEmpty()) {
      throw owners.isEmpty()
          ? new LocalTrouble(location + " has no data of an earlier server with this master key")
          : wrongKey(owners.getFirst());
    }
    if (candidates.size() > 1) {
      throw ambiguous(location + " has the data of several servers: " + String.join(", ", candidates));
    }
    Map<String, Instant> reached = new TreeMap<>();
    tables.stream().filter(table -> !isSuperseded(table))
        .forEach(table -> reached.put(table.path("name").asString(""), reaches(table)));
    for (JsonNode old : tables) {
      String name = old.path("name").asString("");
      if (isSuperseded(old) && reaches(old).isAfter(reached.getOrDefault(name, Instant.MAX))) {
        throw ambiguous("server " + old.path("clusterId").asString("") + " was recovered as "
            + candidates.getFirst() + ", but has written to " + name + " since");
      }
    }
    return candidates.getFirst();
  }

  /** The servers that have a table which was not recovered elsewhere. */
  static List<String> owners(List<JsonNode> tables) {
    return tables.stream().filter(table -> !isSuperseded(table))
        .map(table -> table.path("clusterId").asString("")).distinct().toList();
  }

  static boolean isSuperseded(JsonNode table) {
    return table.path("status").asString("").equals("superseded");
  }

  /** A damaged table has no time, and is reported as damaged later. */
  private static Instant reaches(JsonNode table) {
    if (table.has("reaches")) {
      return Instant.parse(table.path("reaches").asString());
    }
    return table.path("status").asString("").equals("damaged") ? Instant.MAX : Instant.EPOCH;
  }

  private static LocalTrouble ambiguous(String message) {
    return new LocalTrouble(TextTable.clean(message), List.of(
        "Nothing was recovered. ./pika recover --list shows the tables; each prefix begins with its server's ID.",
        "Choose one with ./pika up --recover ID"));
  }
}
