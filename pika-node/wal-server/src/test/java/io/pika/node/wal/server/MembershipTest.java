package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.wal.state.MemberId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MembershipTest {
  @Test
  void aReplacementVotesBeforeTheOldMemberLeaves() {
    List<Integer> wanted = List.of(1, 2, 4);
    assertThat(Membership.next(ids("1-0 2-0 3-0"), wanted, ids("1-0 2-0 3-0"))).isEqualTo(ids("1-0 2-0 3-0"));
    assertThat(Membership.next(ids("1-0 2-0 3-0"), wanted, ids("1-0 2-0 4-a")))
        .isEqualTo(ids("1-0 2-0 3-0 4-a"));
    assertThat(Membership.next(ids("1-0 2-0 3-0 4-a"), wanted, ids("1-0 2-0 4-a")))
        .isEqualTo(ids("1-0 2-0 4-a"));
  }

  @Test
  void aNewIncarnationTakesThePlaceOfTheOld() {
    assertThat(Membership.next(ids("1-0 2-0 3-0"), List.of(1, 2, 3), ids("1-0 2-0 3-b")))
        .isEqualTo(ids("1-0 2-0 3-b"));
  }

  @Test
  void aChangeThatWouldLoseTheQuorumWaits() {
    assertThat(Membership.next(ids("1-0 2-0 3-0"), List.of(1, 2), ids("1-0 3-0")))
        .isEqualTo(ids("1-0 2-0 3-0"));
  }

  private static List<MemberId> ids(String text) {
    return Stream.of(text.split(" ")).map(MemberId::parse).toList();
  }
}
