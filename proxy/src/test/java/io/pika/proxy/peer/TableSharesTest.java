package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableSharesTest {
  private final PeerOptions options = PeerOptions.DEFAULTS;
  private final TableShares shares = new TableShares(options);

  private int flood(int table, int size) {
    int taken = 0;
    while (shares.tryAdd(table, size)) {
      taken++;
    }
    return taken;
  }

  @Test
  void floodingTablesLeaveRoomForTheNext() {
    int total = 0;
    for (int table = 1; table <= 8; table++) {
      int taken = flood(table, 1);
      assertThat(taken).isGreaterThan(1);
      total += taken;
    }
    assertThat(total).isLessThan(options.maxInFlight());
    shares.remove(8, 1);
    assertThat(shares.tryAdd(8, 1)).isTrue();
  }

  @Test
  void aTableHoldsHalfOfTheBytesButItsOnlyRequestMayBeLarger() {
    int eighth = (int) (options.maxInFlightBytes() / 8);
    assertThat(flood(1, eighth)).isEqualTo(4);
    assertThat(flood(2, 4 * eighth)).isOne();
  }

  @Test
  void onlyTheRequestsThatFreeALongReplyAreExempt() {
    assertThat(PeerOperation.isAboutLongReply(new PeerOperation.NextPiece(-7).encode().raw())).isTrue();
    assertThat(PeerOperation.isAboutLongReply(new PeerOperation.DiscardReply(7).encode().raw())).isTrue();
    assertThat(PeerOperation.isAboutLongReply(new PeerOperation.ExtendLease().encode().raw())).isFalse();
  }
}
