package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.log.LogRecord;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A large sorted set keeps its rank index decoded between commands. Whatever changes the stored index must reach that copy. */
class CachedRanksTest extends SlotFixture {
  private static final int MEMBERS = 3_000;
  private static final int LAST = 2 * (MEMBERS - 1);
  private static final byte[] FIRST_TOP_BLOCK = {'c', 2};

  /** Each member is its own score. */
  private final TreeSet<Integer> model = new TreeSet<>();

  @BeforeEach
  void addEvenMembers() {
    run("ZADD z" + repeat(0, MEMBERS, i -> " " + 2 * i + " " + 2 * i));
    for (int i = 0; i < MEMBERS; i++) {
      model.add(2 * i);
    }
    assertRank(LAST);
  }

  @Test
  void aRepeatedRankReadsOnlyItsLeaf() {
    long steps = inSlot((batch, keys) -> {
      assertThat(run(keys, "ZRANK z " + 2 * (MEMBERS - 40))).containsExactly("" + (MEMBERS - 40));
      return batch.meter().spent();
    });
    assertThat(steps).isLessThan(24);
  }

  @Test
  void anUndoneBatchLeavesNoCounts() {
    assertThatThrownBy(() -> inSlot((batch, keys) -> {
      run(keys, "ZADD z 1 1");
      throw new IllegalStateException("undo");
    })).hasMessage("undo");
    assertRank(LAST);
  }

  @Test
  void aReplicatedEffectIsSeen() {
    inSlot((batch, keys) -> {
      byte[] key = Layout.element(id(keys), FIRST_TOP_BLOCK);
      store.slots().apply(store.slots().state(1, 0), new LogRecord.Put(key, grownBlock(keys)));
      return key;
    });
    assertThat(run("ZRANK z " + LAST)).containsExactly("" + MEMBERS);
  }

  /** A cross-slot transaction commits its rows in this way. */
  @Test
  void aRowWrittenDirectlyIsSeen() {
    inSlot((batch, keys) -> {
      keys.elements(id(keys)).put(FIRST_TOP_BLOCK, grownBlock(keys));
      return keys;
    });
    assertThat(run("ZRANK z " + LAST)).containsExactly("" + MEMBERS);
  }

  @Test
  void ranksFollowRandomChangesRollbacksAndFlushes() throws Exception {
    Random random = new Random(1);
    for (int step = 0; step < 3_000; step++) {
      int member = random.nextInt(LAST);
      int end = member + random.nextInt(300);
      switch (random.nextInt(12)) {
        case 0 -> rolledBack(keys -> run(keys, "ZREMRANGEBYSCORE z " + member + " " + end));
        case 1 -> rolledBack(keys -> run(keys, "ZADD z" + repeat(member, end + 1, i -> " -1 " + i)));
        case 2 -> {
          run("ZREMRANGEBYSCORE z " + member + " " + end);
          model.subSet(member, true, end, true).clear();
        }
        case 3, 4 -> {
          run("ZREM z" + repeat(member, member + 20, i -> " " + i));
          model.subSet(member, member + 20).clear();
        }
        default -> {
          run("ZADD z" + repeat(member, member + 40, i -> " " + i + " " + i));
          for (int i = member; i < member + 40; i++) {
            model.add(i);
          }
        }
      }
      if (step % 500 == 0) {
        store.flush();
      }
      assertRank(Objects.requireNonNullElse(model.ceiling(random.nextInt(LAST)), model.last()));
    }
  }

  /** The rank in between decodes the changed index. */
  private void rolledBack(Consumer<KeySpace> change) {
    inSlot((batch, keys) -> {
      KeySpace.Savepoint point = keys.savepoint();
      change.accept(keys);
      run(keys, "ZRANK z " + model.last());
      point.takeBack();
      return point;
    });
  }

  private void assertRank(int member) {
    int rank = model.headSet(member).size();
    assertThat(run("ZRANK z " + member)).isEqualTo(List.of("" + rank));
    assertThat(run("ZRANGE z " + rank + " " + rank)).isEqualTo(List.of("" + member));
  }

  private static long id(KeySpace keys) {
    return Objects.requireNonNull(keys.find(new byte[]{'z'})).head().id();
  }

  private static byte[] grownBlock(KeySpace keys) {
    Elements rows = keys.elements(id(keys));
    ByteBuffer block = ByteBuffer.wrap(Objects.requireNonNull(rows.get(FIRST_TOP_BLOCK)).clone());
    return block.putLong(0, block.getLong(0) + 1).array();
  }
}
