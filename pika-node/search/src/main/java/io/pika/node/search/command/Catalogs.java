package io.pika.node.search.command;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.node.search.leader.SearchStep;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.proxy.protocol.RefusalException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Reads and changes the catalogs of tables. A change is a compare-and-set in the deciding slot, followed by a broadcast. If that is
 * interrupted, the next command that meets another version repeats it. Thread-safe.
 */
final class Catalogs {
  private static final int MAX_ATTEMPTS = 32;
  /** A FLUSHDB erases versions. They start from the time, with random low bits, so that none is used twice. */
  private static final int RANDOM_BITS = 20;

  private final InstantSource clock;
  private final RandomGenerator random;
  /** Only a guess: leaders check the version. */
  private final Cache<Integer, Catalog> lastSeen = Caffeine.newBuilder().executor(Runnable::run)
      .maximumWeight(Runtime.getRuntime().maxMemory() / 2048)
      .<Integer, Catalog>weigher((_, catalog) -> catalog.encode().length).build();

  Catalogs(InstantSource clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  Catalog fetch(TableLeaders leaders) {
    return decided(leaders, SearchStep.CATALOG, new RowWriter());
  }

  private Catalog decided(TableLeaders leaders, SearchStep step, RowWriter payload) {
    Catalog catalog = leaders.ask(step.request(payload, List.of())).stream()
        .map(in -> Catalog.decode(in.bytes())).findFirst()
        .orElseThrow(() -> new RefusalException(SearchStep.STALE));
    lastSeen.put(leaders.table(), catalog);
    return catalog;
  }

  /** Runs a command with the current catalog. An error counts only if the catalog was current. */
  <T> T read(TableLeaders leaders, Function<Catalog, T> command) {
    Catalog catalog = Objects.requireNonNullElseGet(lastSeen.getIfPresent(leaders.table()),
        () -> fetch(leaders));
    for (int attempt = 1;; attempt++) {
      try {
        return command.apply(catalog);
      } catch (RefusalException refused) {
        boolean isStale = refused.reply().equals(SearchStep.STALE);
        if (attempt == MAX_ATTEMPTS || Set.of("CLUSTERDOWN", "IOERR").contains(refused.reply().code())) {
          throw refused;
        }
        Catalog current = fetch(leaders);
        if (current.version() == catalog.version() && !isStale) {
          throw refused;
        }
        catalog = current.version() == catalog.version() ? spread(leaders, current) : current;
      }
    }
  }

  void change(TableLeaders leaders, UnaryOperator<Catalog> change) {
    Catalog current = fetch(leaders);
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Catalog next = change.apply(current).at(versionAfter(current.version()));
      current = swap(leaders, current, next);
      if (Arrays.equals(current.encode(), next.encode())) {
        spread(leaders, current);
        return;
      }
    }
    throw new RefusalException(SearchStep.STALE);
  }

  private Catalog swap(TableLeaders leaders, Catalog expected, Catalog next) {
    return decided(leaders, SearchStep.SWAP, new RowWriter().number(expected.version()).bytes(next.encode()));
  }

  /** A slot can be ahead of the deciding one after an interrupted FLUSHDB or a lost write. The deciding one then overtakes it. */
  private Catalog spread(TableLeaders leaders, Catalog catalog) {
    long highest = leaders.ask(SearchStep.ADOPT.request(new RowWriter().bytes(catalog.encode()), List.of()))
        .stream()
        .mapToLong(RowReader::number).max().orElse(0);
    return highest > catalog.version() ? swap(leaders, catalog, catalog.at(versionAfter(highest))) : catalog;
  }

  private long versionAfter(long version) {
    return Math.max(version, clock.millis() << RANDOM_BITS) + random.nextInt(1, 1 << RANDOM_BITS);
  }

  long newIndexId() {
    return random.nextLong();
  }
}
