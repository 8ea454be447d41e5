package io.pika.core.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMemoryTest {
  private static final long MIB = 1L << 20;
  private static final long MACHINE = 1L << 41;

  @Test
  void everyAllowedBudgetIsSharedOutOrRefused() {
    for (long mb = 256; mb <= 1 << 20; mb += 1 + mb / 64) {
      NodeMemory memory = NodeMemory.planned(mb * MIB);
      assertThat(memory.heapBytes() + memory.directBytes() + NodeMemory.JVM_BYTES + memory.dataBytes())
          .isEqualTo(mb * MIB);
      assertThat(memory.refusal(MACHINE) == null).as("%d MB", mb)
          .isEqualTo(memory.dataBytes() >= NodeMemory.LEAST_DATA_BYTES);
    }
  }

  @Test
  void theDefaultSharesAreKnown() {
    NodeMemory memory = NodeMemory.planned(NodeMemory.SETTING.defaultValue());
    assertThat(memory.jvmArguments()).containsExactly("-Xmx688m", "-XX:MaxDirectMemorySize=344m");
    assertThat(memory.dataBytes()).isEqualTo(344 * MIB);
  }

  @Test
  void largeBudgetsAreForData() {
    NodeMemory memory = NodeMemory.planned(64L << 30);
    assertThat(memory.jvmArguments()).containsExactly("-Xmx4096m", "-XX:MaxDirectMemorySize=2048m");
    assertThat(memory.dataBytes()).isGreaterThan(57L << 30);
  }

  @Test
  void moreThanTheMachineHasIsRefused() {
    NodeMemory memory = NodeMemory.planned(2048 * MIB);
    assertThat(memory.refusal(2048 * MIB)).isNull();
    assertThat(memory.refusal(2000 * MIB))
        .isEqualTo("memory is 2048 MB, but this machine has only 2000 MB: lower the memory setting");
  }

  @Test
  void tooLittleForDataIsRefusedWithWhatToDo() {
    assertThat(new NodeMemory(1536 * MIB, 6000 * MIB, 6000 * MIB).refusal(MACHINE)).isEqualTo(
        "memory is 1536 MB, of which the heap takes up to 6000 MB, network buffers 6000 MB"
            + " and the JVM itself 160 MB:"
            + " that leaves nothing for data, which needs at least 16 MB; raise the memory setting,"
            + " or start the JVM with"
            + " -Xmx688m -XX:MaxDirectMemorySize=344m");
    assertThat(NodeMemory.planned(256 * MIB).refusal(MACHINE))
        .endsWith("at least 16 MB; raise the memory setting");
    assertThat(new NodeMemory(576 * MIB, 200 * MIB, 200 * MIB).refusal(MACHINE)).isNull();
    assertThat(new NodeMemory(575 * MIB, 200 * MIB, 200 * MIB).refusal(MACHINE))
        .contains("leaves 15 MB for data");
  }

  @Test
  void oneSettingOfAFileIsReadWithoutKnowingTheOthers(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("node.yaml");
    assertThat(Settings.peek(NodeMemory.SETTING, file)).isEqualTo(1536 * MIB);
    Files.writeString(file, "port: 1\nmemory: 2gb\nother: x\n");
    assertThat(Settings.peek(NodeMemory.SETTING, file)).isEqualTo(2048 * MIB);
    Files.writeString(file, "memory: lots\n");
    assertThat(Settings.peek(NodeMemory.SETTING, file)).isEqualTo(1536 * MIB);
  }
}
