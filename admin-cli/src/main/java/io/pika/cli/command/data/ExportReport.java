package io.pika.cli.command.data;

import io.pika.cli.export.RdbDownload;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Screen;
import io.pika.proxy.rdb.FieldTtls;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What an export says at its end: what the file has, what a server needs to load it, and what it lacks.
 *
 * @param searchIndexes the table's indexes; null if it refused to list them
 */
record ExportReport(RdbDownload.Totals totals, FieldTtls fieldTtls, @Nullable List<String> searchIndexes) {
  void show(Screen screen, String table, Path file) {
    screen.done(json().put("table", table).put("file", file.toString()),
        String.format(Locale.ROOT, "exported table %s to %s (%s; keys: %,d, function libraries: %d)", table,
            file, Cells.bytes(totals.bytes()), totals.keys(), totals.libraries()));
    if (totals.jsonDocuments() > 0) {
      screen.hint("the file has " + Cells.count(totals.jsonDocuments(), "JSON documents")
          + " and needs the JSON module (ReJSON); a server without it refuses the whole file");
    }
    if (totals.bloomFilters() > 0) {
      screen.hint("the file has " + Cells.count(totals.bloomFilters(), "Bloom filters")
          + " and needs the RedisBloom module (bf); a server without it refuses the whole file");
    }
    if (totals.hashesWithFieldTtls() > 0) {
      screen.hint(
          "the file has hash field TTLs and needs Redis 7.4 or later; for Valkey or an older Redis, use --no-field-ttls");
    }
    if (totals.streamsWithReleasedEntries() > 0) {
      screen
          .hint("the file has stream entries released by XNACK and needs Redis 8.8 or later; for Valkey or an"
              + " older Redis, claim or acknowledge them first");
    }
    if (searchIndexes == null) {
      screen.hint("the file has no search indexes, and the table refused FT._LIST, which would name them");
    } else if (!searchIndexes.isEmpty()) {
      screen.hint("the file has no search indexes; create these again: " + String.join(", ", searchIndexes));
    }
  }

  private String redisVersion() {
    if (totals.streamsWithReleasedEntries() > 0) {
      return "8.8";
    }
    return totals.hashesWithFieldTtls() > 0 ? "7.4" : "7.0";
  }

  private ObjectNode json() {
    ObjectNode node = JsonMapper.shared().valueToTree(totals);
    ObjectNode requires = node.putObject("requires");
    requires.put("redisVersion", redisVersion());
    ArrayNode modules = requires.putArray("modules");
    if (totals.jsonDocuments() > 0) {
      modules.add("ReJSON");
    }
    if (totals.bloomFilters() > 0) {
      modules.add("bf");
    }
    ObjectNode leftOut = node.putObject("leftOut").put("fieldTtls", fieldTtls == FieldTtls.DROP);
    if (searchIndexes == null) {
      leftOut.putNull("searchIndexes");
    } else {
      searchIndexes.forEach(leftOut.putArray("searchIndexes")::add);
    }
    return node;
  }
}
