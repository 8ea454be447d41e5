package io.pika.node.script.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {
  /** 4 MiB each for loaded and evaluated sources, and 1 MiB for one owner's loaded ones. */
  private static final long HEAP_BYTES = 64L << 20;
  /** Ten of these fit one owner. */
  private static final int LARGE = 100_000;

  private final Set<Integer> connected = new HashSet<>();
  private final ScriptCache cache = new ScriptCache(new ScriptCache.Tables() {
    @Override
    public int owner(int table) {
      return table % 100;
    }

    @Override
    public Set<Integer> withClients() {
      return connected;
    }
  }, HEAP_BYTES);

  @Test
  void tablesThatHaveFilledItGiveWayToOneThatHasLittle() {
    List<String> first = evaluate(0, 10, LARGE);
    IntStream.range(1, 12).forEach(table -> evaluate(table, 10, LARGE));

    assertThat(evaluate(12, 3, LARGE)).allMatch(sha -> isKnown(12, sha));
    assertThat(first).filteredOn(sha -> isKnown(0, sha)).hasSizeBetween(3, 4);
  }

  @Test
  void aRecentScriptIsFoundOnlyByItsExactTextAndTable() {
    byte[] text = texts(1, 1000).getFirst();
    assertThat(cache.recent(0, text)).isNull();
    assertThat(cache.findOrCompile(0, text)).isSameAs(cache.recent(0, text.clone()));

    for (int at = 0; at < text.length; at++) {
      byte[] changed = text.clone();
      changed[at]++;
      assertThat(cache.recent(0, changed)).isNull();
    }
    assertThat(IntStream.range(1, 10_000)).allMatch(table -> cache.recent(table, text) == null);
    cache.clear(0);
    assertThat(cache.recent(0, text)).isNull();
  }

  @Test
  void aLoadedScriptOutlivesAnyNumberOfEvaluatedOnes() {
    List<String> loaded = load(0, 1, 10);
    List<String> evaluated = evaluate(0, 1200, 20);
    evaluate(0, 50, LARGE);

    assertThat(loaded).allMatch(sha -> isKnown(0, sha));
    assertThat(evaluated).noneMatch(sha -> isKnown(0, sha));
    cache.clear(0);
    assertThat(loaded).noneMatch(sha -> isKnown(0, sha));
  }

  @Test
  void evaluatedScriptsStayKnownWithoutTheirCompiledForms() {
    List<String> scripts = evaluate(0, 49, 20_000);

    assertThat(scripts).allMatch(sha -> isKnown(0, sha));
    assertThat(cache.compiled(0, scripts.getFirst())).isNull();
    assertThat(cache.compiled(0, scripts.getLast())).isNotNull();
  }

  @Test
  void theTablesOfAnOwnerShareALimitThatAFlushFrees() {
    List<String> loaded = load(1, 10, LARGE);

    assertThatThrownBy(() -> load(101, 1, LARGE)).hasMessageContaining("1048576 bytes per tenant or table");
    assertThat(load(1, 10, LARGE)).as("loading them again takes no room").isEqualTo(loaded);
    assertThat(load(2, 1, LARGE)).allMatch(sha -> isKnown(2, sha));
    cache.clear(1);
    assertThat(load(101, 10, LARGE)).allMatch(sha -> isKnown(101, sha));
  }

  @Test
  void aFullNodeTakesLoadedScriptsOnlyFromTablesWithoutClients() {
    connected.addAll(List.of(0, 1, 2, 3));
    List<String> scripts = load(0, 10, LARGE);
    IntStream.range(1, 4).forEach(table -> load(table, 10, LARGE));
    assertThatThrownBy(() -> load(4, 10, LARGE)).hasMessageContaining("4194304 bytes per node");

    connected.remove(2);
    load(4, 10, LARGE);

    assertThat(List.of(0, 1, 2, 3, 4)).filteredOn(table -> isKnown(table, scripts.getLast()))
        .containsExactly(0, 1, 3, 4);
  }

  private boolean isKnown(int table, String sha) {
    return cache.source(table, sha) != null;
  }

  private List<String> evaluate(int table, int count, int bytes) {
    return texts(count, bytes).stream().map(text -> cache.findOrCompile(table, text).sha()).toList();
  }

  private List<String> load(int table, int count, int bytes) {
    return texts(count, bytes).stream().map(text -> cache.load(table, text)).toList();
  }

  private static List<byte[]> texts(int count, int bytes) {
    return IntStream.range(0, count)
        .mapToObj(i -> ("return '" + i + "x".repeat(bytes) + "'").getBytes(US_ASCII)).toList();
  }
}
