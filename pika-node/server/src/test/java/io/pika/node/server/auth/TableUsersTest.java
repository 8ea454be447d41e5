package io.pika.node.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.topology.Topology;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Request;
import org.junit.jupiter.api.Test;

class TableUsersTest {
  /** It may be deleted just after its session was admitted. */
  @Test
  void aUserThatIsGoneIsNotTakenForTheOwnerOfTheTable() {
    TableUsers users = new TableUsers(new Topology());
    Session session = new Session(true);
    session.enterAs(5, "ann");

    assertThat(users.isGone(session)).isTrue();
    assertThat(users.of(session)).isNotNull().extracting(user -> user.denial(Request.of("FLUSHDB")))
        .isNotNull();
  }
}
