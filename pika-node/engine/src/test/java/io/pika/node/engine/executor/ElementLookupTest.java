package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.type.InMemoryKeySpace;
import io.pika.node.type.Presence;
import io.pika.node.type.hash.Hashes;
import io.pika.node.type.set.Sets;
import io.pika.node.type.zset.ScoreChange;
import io.pika.node.type.zset.ScoreChange.Form;
import io.pika.node.type.zset.ScoreChange.Growth;
import io.pika.node.type.zset.ScoredMember;
import io.pika.node.type.zset.SortedSets;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ElementLookupTest {
  private static final byte[] KEY = StoreBench.bytes("key");
  private static final byte[] ANN = StoreBench.bytes("ann");
  private static final ScoreChange SET = new ScoreChange(Presence.ANY, Growth.ANY, Form.SET);
  private static final byte[] BOB = StoreBench.bytes("bob");

  private final InMemoryKeySpace keys = new InMemoryKeySpace(0);

  @Test
  void fieldsOfHashes() {
    Hashes.put(keys, KEY, List.of(ANN, ANN, BOB, BOB));
    assertFinds(1, "HGET", "key", "ann");
    assertFinds(2, "HMGET", "key", "ann", "bob");
    assertFinds(2, "HSET", "key", "ann", "1", "bob", "2");
  }

  @Test
  void membersOfSets() {
    Sets.add(keys, KEY, List.of(ANN, BOB));
    assertFinds(1, "SISMEMBER", "key", "ann");
    assertFinds(2, "SADD", "key", "ann", "bob");
  }

  @Test
  void membersOfSortedSets() {
    SortedSets.change(keys, KEY, SET, List.of(new ScoredMember(ANN, 1), new ScoredMember(BOB, 2)));
    assertFinds(1, "ZSCORE", "key", "ann");
    assertFinds(2, "ZADD", "key", "3", "ann", "4", "bob");
  }

  @Test
  void whatNamesNoElementIsNotLookedFor() {
    for (String[] words : new String[][]{{"GET", "key"}, {"HLEN", "key"}, {"ZADD", "key", "NX"},
        {"HGET", "key", "x".repeat(100_000)}}) {
      assertThat(names(words)).isEmpty();
    }
  }

  private void assertFinds(int count, String... words) {
    Entry entry = Objects.requireNonNull(keys.find(KEY));
    Elements elements = keys.elements(entry.head().id());
    assertThat(names(words)).hasSize(count).allMatch(elements::has);
  }

  private static List<byte[]> names(String... words) {
    Request request = Request.of(words);
    try {
      return ElementLookup.names(Command.valueOf(words[0]), request);
    } finally {
      request.release();
    }
  }
}
