package io.pika.node.store.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.settings.NodeMemory;
import org.junit.jupiter.api.Test;

class StoreOptionsTest {
  private static final long GIB = 1L << 30;
  private static final long FILE_BYTES = 64L << 20;

  private static int openFiles(long memoryBytes, long processFiles) {
    NodeMemory memory = NodeMemory.planned(memoryBytes);
    return StoreOptions.DEFAULT
        .withMemory(memory.dataBytes(), memory.heapBytes(), memory.lentBytes(), processFiles).openFiles();
  }

  @Test
  void allFilesStayOpenOfDataThatIsAHundredTimesTheMemory() {
    for (long memory = GIB / 2; memory <= 1024 * GIB; memory *= 2) {
      assertThat(openFiles(memory, Long.MAX_VALUE) * FILE_BYTES).isGreaterThan(100 * memory);
    }
  }

  @Test
  void mostOfWhatTheProcessMayOpenIsLeftForClients() {
    assertThat(openFiles(4 * GIB, 4096)).isEqualTo(1024);
    assertThat(openFiles(4 * GIB, 20)).as("fewer are of no use").isEqualTo(16);
  }
}
