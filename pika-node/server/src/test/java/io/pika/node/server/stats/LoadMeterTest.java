package io.pika.node.server.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.Load;
import io.pika.core.rpc.TableLoad;
import io.pika.proxy.protocol.Command;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LoadMeterTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Statistics statistics = new Statistics();
  private final LoadMeter meter = new LoadMeter(statistics, nanos::get);

  @Test
  void itTellsWhatWasDoneSinceTheLastTime() {
    statistics.ran(1, Command.GET, 5, 100);
    nanos.addAndGet(1_000_000_000);
    Load first = meter.next();
    assertThat(first.getIntervalMs()).isEqualTo(1000);
    assertThat(first.getLatencyList()).containsExactly(0L, 5L);
    statistics.ran(1, Command.GET, 2, 10);
    statistics.ran(2, Command.SET, 1, 5);
    nanos.addAndGet(500_000_000);
    Load second = meter.next();
    assertThat(second.getIntervalMs()).isEqualTo(500);
    assertThat(second.getLatencyList()).containsExactly(3L);
    assertThat(second.getTablesList()).extracting(TableLoad::getTable).containsExactly(1, 2);
    assertThat(second.getTables(0).getLatencyList()).containsExactly(2L);
    assertThat(meter.next().getTablesList()).isEmpty();
  }

  @Test
  void crossSlotTransactionsAreReportedOnce() {
    for (int transactions : new int[]{3, 2, 0}) {
      statistics.ran(1, Command.RENAME, 5, 100);
      statistics.of(1).crossSlotTransactions.add(transactions);
      assertThat(meter.next().getTables(0).getCrossSlotTransactions()).isEqualTo(transactions);
    }
  }

  @Test
  void ofTenThousandTablesItTellsOfTheBusiestOnly() {
    for (int table = 1; table <= 10_000; table++) {
      statistics.ran(table, Command.GET, table, 20L * table);
    }
    Load load = meter.next();
    assertThat(load.getTablesCount()).isEqualTo(100);
    assertThat(load.getTables(0).getTable()).isEqualTo(10_000);
    assertThat(load.getSerializedSize()).isLessThan(4_000);
  }
}
