package io.pika.node.json.path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import com.sun.management.ThreadMXBean;
import io.pika.node.json.text.JsonLimits;
import io.pika.node.json.text.JsonReader;
import io.pika.proxy.protocol.RefusalException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Seeded paths against seeded documents. {@code -Dpika.json-seeds} runs more of them. The timeout only ends an endless loop. */
@Timeout(value = 300, threadMode = SEPARATE_THREAD)
class JsonPathPropertyTest {
  private static final int SEEDS = Integer.getInteger("pika.json-seeds", 3000);
  /** What a budget of 20 million steps reports in total. */
  private static final long MAX_WORK = 1_250_000;
  /** Allocation shows work that the budget has missed. The fixed part covers parsing and the loading of classes. */
  private static final long FIXED_BYTES = 8 << 20;
  private static final long BYTES_PER_WORK = 4096;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final String OUTSIDE_A_LIMIT = "ERR (the JSON path needs more than|more than \\d+ JSON values"
      + "|the regular expression|invalid regular expression).*";
  private static final String MALFORMED = "(?s)ERR (invalid JSON|a JSON path has at most).*";

  @Test
  void aValidPathGetsAResultOrNamesALimit() {
    assertThat(countMatching(PathGenerator::path, OUTSIDE_A_LIMIT)).isGreaterThan(SEEDS / 4);
  }

  @Test
  void aDamagedPathGetsAResultOrAClearError() {
    assertThat(countMatching(PathGenerator::damagedPath, OUTSIDE_A_LIMIT + "|" + MALFORMED))
        .isGreaterThan(SEEDS / 100);
  }

  @Test
  void aRegularExpressionGetsAResultOrAClearError() {
    assertThat(countMatching(generator -> "$..[?@ =~ '" + generator.pattern() + "']", OUTSIDE_A_LIMIT))
        .isGreaterThan(SEEDS / 50);
  }

  @Test
  void operatorsAgreeWithEachOther() {
    int equal = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      PathGenerator generator = new PathGenerator(seed);
      JsonNode document = parse(generator.document(3));
      String left = generator.operand(0);
      String right = generator.operand(0);
      Function<String, List<Match>> filter = condition -> JsonPath
          .parse("$[?" + condition.formatted(left, right) + "]").find(document, new PathBudget(_ -> {}));
      String name = "seed " + seed + ": " + left + " and " + right;
      assertThat(filter.apply("%s != %s")).as(name).isEqualTo(filter.apply("!(%s == %s)"));
      assertThat(filter.apply("%s == %s")).as(name).isEqualTo(filter.apply("%2$s == %1$s"));
      assertThat(filter.apply("%s < %s")).as(name).isEqualTo(filter.apply("%2$s > %1$s"));
      assertThat(filter.apply("%s <= %s")).as(name).isEqualTo(filter.apply("%2$s >= %1$s"));
      assertThat(filter.apply("%1$s && %2$s && %1$s == %2$s")).as(name).isEqualTo(filter.apply("%s == %s"));
      equal += filter.apply("%s == %s").size();
    }
    assertThat(equal).isGreaterThan(SEEDS / 20);
  }

  /** Returns how many paths had a match. Every refusal must be one of the errors. */
  private static int countMatching(Function<PathGenerator, String> paths, String errors) {
    int matching = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      PathGenerator generator = new PathGenerator(seed);
      JsonNode document = parse(generator.document(4));
      String path = paths.apply(generator);
      String name = "seed " + seed + ": " + path;
      AtomicLong work = new AtomicLong();
      List<Match> matches = List.of();
      String error = "";
      long before = THREADS.getCurrentThreadAllocatedBytes();
      try {
        matches = JsonPath.parse(path).find(document, new PathBudget(work::addAndGet));
      } catch (RefusalException refusal) {
        error = refusal.reply().text();
      } catch (RuntimeException | StackOverflowError bug) {
        throw new AssertionError(name, bug);
      }
      long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      assertThat(error).as(name).matches("|" + errors);
      assertThat(work.get()).as(name).isLessThanOrEqualTo(MAX_WORK);
      assertThat(allocated).as(name).isLessThan(FIXED_BYTES + BYTES_PER_WORK * work.get());
      assertThat(matches).as(name).hasSizeLessThanOrEqualTo(JsonLimits.MAX_VALUES)
          .allMatch(match -> match.current(new PathBudget(_ -> {})).value().equals(match.value()));
      matching += matches.isEmpty() ? 0 : 1;
    }
    return matching;
  }

  private static JsonNode parse(String document) {
    return JsonReader.parse(document.getBytes(UTF_8));
  }
}
