package io.pika.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.settings.NodeMemory;
import org.junit.jupiter.api.Test;

class RoleOptionsTest {
  private static final NodeMemory MEMORY = NodeMemory.planned(1536L << 20);
  private static final String LESS = "-XX:MaxInlineLevel=6";

  @Test
  void walAndStorageServersInlineLessOnFewCoresUnlessTheOptionsFileSetsALimit() {
    Member server = new Member.StorageNode(1);
    assertThat(RoleOptions.of(server, MEMORY, 2, "")).contains(LESS);
    assertThat(RoleOptions.of(server, MEMORY, 16, "")).doesNotContain(LESS);
    assertThat(RoleOptions.of(server, MEMORY, 2, "-XX:FreqInlineSize=325")).doesNotContain(LESS);
    assertThat(RoleOptions.of(new Member.Compute(1), MEMORY, 2, "")).doesNotContain(LESS);
  }
}
