package io.pika.tests.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What a heavy tenant stores before the cells that read it. */
enum Dataset {
  /** The key {@code 1mb}. */
  VALUE_1_MB,
  /** The key {@code 20mb}. */
  VALUE_20_MB,
  /** 500,000 keys. */
  MANY_KEYS,
  /** The sorted sets {@code z0} to {@code z4}, with the same 250,000 members. A union of 500,000 exceeds the write limit. */
  SORTED_SETS;

  private static final int PER_COMMAND = 1000;

  void load(Tenant tenant) throws IOException {
    try (RespConnection client = tenant.connect()) {
      switch (this) {
        case VALUE_1_MB -> call(client, List.of("SET", "1mb", Payloads.value(1 << 20)));
        case VALUE_20_MB -> call(client, List.of("SET", "20mb", Payloads.value(20 << 20)));
        case MANY_KEYS -> addPairs(client, List.of("MSET"), 500_000, "key:", "");
        case SORTED_SETS -> {
          for (int i = 0; i < 5; i++) {
            addPairs(client, List.of("ZADD", "z" + i), 250_000, "", "member:");
          }
        }
      }
    }
  }

  private static void addPairs(RespConnection client, List<String> command, int count, String firstPrefix,
      String secondPrefix) throws IOException {
    for (int start = 0; start < count; start += PER_COMMAND) {
      List<String> words = new ArrayList<>(command);
      for (int i = start; i < start + PER_COMMAND; i++) {
        words.add(firstPrefix + i);
        words.add(secondPrefix + i);
      }
      call(client, words);
    }
  }

  private static void call(RespConnection client, List<String> words) throws IOException {
    assertThat(client.call(words.toArray(String[]::new))).as("loading with %s", words.getFirst())
        .matches(reply -> !reply.isError());
  }
}
