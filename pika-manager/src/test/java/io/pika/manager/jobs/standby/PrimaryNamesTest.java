package io.pika.manager.jobs.standby;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PrimaryNamesTest {
  private static final NameClaim ZERO = new NameClaim("prefix", 0).after("acme/db0", 10);
  private static final NameClaim THREE = new NameClaim("prefix", 0).after("acme/db3", 20);

  private final PrimaryNames names = new PrimaryNames();

  @Test
  void aDatabaseStaysWhenItWasSwappedWithATableThatTheCheckpointLacks() {
    names.add(ZERO.after("acme/db3", 30), 10);
    assertThat(names.lacks("acme/db0")).isFalse();
  }

  @Test
  void aDatabaseStaysWhileOnlyOneDescriptorOfASwapHasArrived() {
    names.add(ZERO.after("acme/db3", 30), 10);
    names.add(THREE, 20);
    assertThat(names.lacks("acme/db0")).isFalse();
  }

  @Test
  void aDatabaseStaysWhenTheCheckpointCoversOnlyHalfOfASwap() {
    names.add(ZERO.after("acme/db3", 30), 30);
    names.add(THREE, 20);
    assertThat(names.lacks("acme/db0")).isFalse();
  }

  @Test
  void aDatabaseStaysWhenASwapWasUndoneAfterTheCheckpoint() {
    names.add(ZERO.after("acme/db3", 30).after("acme/db0", 40), 10);
    assertThat(names.lacks("acme/db3")).isFalse();
  }

  @Test
  void aTableStaysWhenItWasRestoredInPlaceAfterTheCheckpoint() {
    names.add(new NameClaim("shop", 10).after("shop-before", 30), 10);
    assertThat(names.lacks("shop")).isFalse();
  }

  @Test
  void aNameGoesOnceTheCheckpointCoversTheChange() {
    names.add(ZERO.after("acme/db3", 30), 30);
    assertThat(names.lacks("acme/db0")).isTrue();
    assertThat(names.lacks("acme/db3")).isFalse();
  }

  @Test
  void aNewerDescriptorWithTheSameNameDelaysNoDrop() {
    names.add(ZERO.after("acme/db0", 30), 10);
    assertThat(names.lacks("acme/dropped")).isTrue();
  }

  @Test
  void aSwapDelaysNoDropOfAnotherTenant() {
    names.add(ZERO.after("acme/db3", 30), 10);
    assertThat(names.lacks("other/db0")).isTrue();
    assertThat(names.hasTablesOf("acme")).isTrue();
    assertThat(names.hasTablesOf("other")).isFalse();
  }
}
