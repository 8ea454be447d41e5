package io.pika.cli.command.process;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Cells;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Scans all keys of a table through a gateway, which proves that the table wakes and that their blocks can be fetched and decrypted. */
record KeyScan(ManagerApi api, String table) {
  private static final String FIRST_CURSOR = encode("0");
  /** One for each attempt at a page. Long key names can make a reply too large. */
  private static final List<String> COUNTS = List.of("1000", "100", "1");
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** Returns what was checked, in a few words. */
  String run() throws ApiException, InterruptedException {
    if (api.get(path()).path("blocked").asBoolean(false)) {
      return "not read, because it is blocked";
    }
    long keys = 0;
    String cursor = FIRST_CURSOR;
    do {
      JsonNode page = page(cursor);
      cursor = page.path(0).asString();
      keys += page.path(1).size();
    } while (!cursor.equals(FIRST_CURSOR));
    return "read " + Cells.count(keys, "keys");
  }

  private JsonNode page(String cursor) throws ApiException, InterruptedException {
    for (int attempt = 0;; attempt++) {
      try {
        List<String> scan = List.of(encode("SCAN"), cursor, encode("COUNT"), encode(COUNTS.get(attempt)));
        JsonNode reply = api.post(path() + "/query", Map.of("base64", true, "commands", List.of(scan)))
            .path("results").path(0);
        if (!reply.path("result").isArray()) {
          throw new ApiException(ApiException.Kind.FAILED, reply.path("error").asString("SCAN has failed"));
        }
        return reply.path("result");
      } catch (ApiException failure) {
        if (attempt == COUNTS.size() - 1) {
          throw failure;
        }
        Thread.sleep(RETRY_INTERVAL);
      }
    }
  }

  private String path() {
    return "/tables/" + ManagerApi.part(table);
  }

  private static String encode(String word) {
    return Base64.getEncoder().encodeToString(word.getBytes(StandardCharsets.UTF_8));
  }
}
