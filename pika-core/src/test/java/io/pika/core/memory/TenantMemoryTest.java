package io.pika.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TenantMemoryTest {
  private static final long MB = 1 << 20;

  private final TenantMemory memory = new TenantMemory(160 * MB);
  private final List<Client> notified = new ArrayList<>();

  private final class Client implements Holder {
    final Charge charge;
    long stalledMs;
    boolean evicted;

    Client(int tenant) {
      charge = memory.open(tenant, this);
    }

    boolean reserve(long bytes) {
      return charge.tryReserve(bytes, () -> notified.add(this));
    }

    @Override
    public long evictableBytes() {
      return charge.bytes();
    }

    @Override
    public long stalledMs() {
      return stalledMs;
    }

    @Override
    public void evict() {
      evicted = true;
    }
  }

  private Client holding(int tenant, long bytes) {
    Client client = new Client(tenant);
    client.charge.set(bytes);
    return client;
  }

  @Test
  void aBusyTenantGetsHalfAndOneOverdraftWhileAnotherStillGetsItsTurn() {
    int granted = 0;
    while (new Client(1).reserve(10 * MB)) {
      granted++;
    }
    assertThat(granted).isEqualTo(9);
    assertThat(new Client(2).reserve(30 * MB)).isTrue();
    assertThat(memory.bytesByTenant()).isEqualTo(Map.of(1, 90 * MB, 2, 30 * MB));
  }

  @Test
  void aSmallTenantGetsItsMinimumWhenManyOthersHaveTakenAllTheyCan() {
    for (int tenant = 1; tenant <= 50; tenant++) {
      for (int i = 0; i < 10; i++) {
        new Client(tenant).reserve(20 * MB);
      }
    }
    assertThat(memory.usedBytes()).isLessThanOrEqualTo(160 * MB);
    assertThat(new Client(99).reserve(4 * MB)).isTrue();
    assertThat(memory.hasRoom(99, () -> {})).isTrue();
  }

  @Test
  void aTenantBeyondHalfGetsNoOverdraftUntilItHasMadeNoProgress() {
    holding(1, 90 * MB);
    Client next = new Client(1);
    assertThat(next.reserve(20 * MB)).isFalse();
    for (int second = 0; second < 3; second++) {
      assertThat(notified).isEmpty();
      memory.evictStalled();
    }
    assertThat(notified).containsExactly(next);
    assertThat(next.reserve(20 * MB)).isTrue();
  }

  @Test
  void aClientThatIsAloneMayHaveTheWholeBudget() {
    assertThat(new Client(1).reserve(160 * MB)).isTrue();
  }

  @Test
  void waitersOfOneTenantGoInOrderAndTheSmallestTenantIsToldFirst() {
    Client large = holding(3, 150 * MB);
    holding(1, 8 * MB);
    Client first = new Client(1);
    Client second = new Client(1);
    Client other = new Client(2);
    assertThat(List.of(first.reserve(20 * MB), second.reserve(1), other.reserve(20 * MB)))
        .containsOnly(false);
    large.charge.close();
    assertThat(notified).containsExactly(other, first);
    assertThat(second.reserve(1)).isFalse();
    assertThat(first.reserve(20 * MB)).isTrue();
    assertThat(notified).endsWith(second);
  }

  @Test
  void aTenantWithoutRoomIsToldOnceWhenItHasSome() {
    Client client = holding(1, 100 * MB);
    List<String> told = new ArrayList<>();
    Runnable tell = () -> told.add("room");
    assertThat(List.of(memory.hasRoom(1, tell), memory.hasRoom(1, tell))).containsOnly(false);
    client.charge.set(90 * MB);
    assertThat(told).isEmpty();
    client.charge.set(70 * MB);
    assertThat(told).containsExactly("room");
  }

  @Test
  void beyondTheBudgetTheLargestTenantLosesHoldersEvenIfAnotherHasALargerOne() {
    Client single = holding(2, 40 * MB);
    List<Client> many = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      many.add(holding(1, 10 * MB));
    }
    assertThat(single.evicted).isFalse();
    assertThat(many).filteredOn(client -> client.evicted).hasSize(3);
    assertThat(memory.usedBytes()).isEqualTo(210 * MB);
  }

  @Test
  void stalledHoldersAreEvictedOnlyWhileSomebodyWaits() {
    Client stalled = holding(1, 100 * MB);
    Client reading = holding(1, 50 * MB);
    Client small = holding(2, MB);
    stalled.stalledMs = TenantMemory.STALL_MS;
    small.stalledMs = TenantMemory.STALL_MS;
    memory.evictStalled();
    assertThat(stalled.evicted).isFalse();
    Client waiter = new Client(3);
    assertThat(waiter.reserve(20 * MB)).isFalse();
    memory.evictStalled();
    assertThat(List.of(stalled.evicted, reading.evicted, small.evicted)).containsExactly(true, false, false);
    assertThat(notified).containsExactly(waiter);
    stalled.charge.set(MB);
    assertThat(memory.usedBytes()).isEqualTo(51 * MB);
  }

  @Test
  void requestsThatGrowInStepsAllFinishWithinTheBudget() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      List<Client> runnable = notified;
      for (int i = 0; i < 100; i++) {
        runnable.add(new Client(1));
      }
      int finished = 0;
      while (!runnable.isEmpty()) {
        Client client = runnable.remove(random.nextInt(runnable.size()));
        if (client.charge.bytes() >= 30 * MB) {
          client.charge.close();
          finished++;
        } else if (client.reserve(client.charge.bytes() + 2 * MB)) {
          runnable.add(client);
        }
        assertThat(memory.usedBytes()).isLessThanOrEqualTo(160 * MB);
      }
      assertThat(finished).as("seed " + seed).isEqualTo(100);
      assertThat(memory.usedBytes()).isZero();
    }
  }
}
