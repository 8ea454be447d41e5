package io.pika.node.script;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {
  private static final int FULL_TABLES = 12;
  private static final int SCRIPTS = 40;

  private final ScriptCache cache = new ScriptCache();

  @Test
  void tablesThatHaveFilledItGiveWayToOneThatHasLittle() {
    List<String> firstOfAll = load(0, SCRIPTS);
    for (int table = 1; table < FULL_TABLES; table++) {
      load(table, SCRIPTS);
    }

    assertThat(load(FULL_TABLES, 3)).allMatch(sha -> cache.find(FULL_TABLES, sha) != null);
    assertThat(firstOfAll).filteredOn(sha -> cache.find(0, sha) != null).hasSizeBetween(3, SCRIPTS * 3 / 4);
  }

  private List<String> load(int table, int count) {
    String text = "x".repeat(3_000);
    return IntStream.range(0, count)
        .mapToObj(i -> cache.findOrCompile(table, ("return '" + i + text + "'").getBytes(US_ASCII)).sha())
        .toList();
  }
}
