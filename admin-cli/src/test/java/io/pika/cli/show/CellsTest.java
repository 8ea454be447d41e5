package io.pika.cli.show;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CellsTest {
  @Test
  void onlyACountOfOneIsSingular() {
    assertThat(Cells.count(0, "keys")).isEqualTo("0 keys");
    assertThat(Cells.count(1, "keys")).isEqualTo("1 key");
    assertThat(Cells.count(1001, "keys")).isEqualTo("1,001 keys");
  }

  @Test
  void onlyTheCountedNounOfAPhraseChanges() {
    assertThat(Cells.count(1, "function libraries")).isEqualTo("1 function library");
    assertThat(Cells.count(1, "pending entries of deleted stream messages"))
        .isEqualTo("1 pending entry of deleted stream messages");
    assertThat(Cells.count(1, "sampled keys that are missing")).isEqualTo("1 sampled key that is missing");
    assertThat(Cells.count(1, "KEYS commands")).isEqualTo("1 KEYS command");
  }
}
