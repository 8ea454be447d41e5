package io.pika.node.store.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CacheBudgetTest {
  private static final int CAPACITY = 20_000;

  @Test
  void aTableBorrowsUnusedSpaceAndGivesItBack() {
    CacheBudget budget = new CacheBudget(CAPACITY);
    PageCache first = new PageCache(1, budget);
    PageCache second = new PageCache(1, budget);
    budget.add(first);
    budget.add(second);
    fill(first);
    assertThat(first.bytes()).isGreaterThan(CAPACITY * 9 / 10);

    fill(second);
    first.trim();
    assertThat(second.bytes()).isGreaterThan(CAPACITY * 4 / 10);
    assertThat(first.bytes() + second.bytes()).isLessThanOrEqualTo(CAPACITY);
  }

  @Test
  void aCapShrinksACacheAndCanBeRaisedAgain() {
    CacheBudget budget = new CacheBudget(CAPACITY);
    PageCache cache = new PageCache(1, budget);
    budget.add(cache);
    fill(cache);
    budget.cap(cache, CAPACITY / 4);
    cache.trim();
    assertThat(cache.bytes()).isBetween(CAPACITY / 5L, CAPACITY / 4L);
    budget.cap(cache, CAPACITY / 2);
    fill(cache);
    assertThat(cache.bytes()).isBetween(CAPACITY / 3L, CAPACITY / 2L);
  }

  private static void fill(PageCache cache) {
    for (int i = 0; i < 1000; i++) {
      cache.put(0, Page.empty(new byte[]{1, (byte) (i >> 8), (byte) i, 0},
          new byte[]{1, (byte) (i >> 8), (byte) i, 1}, 0));
    }
  }
}
