package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The publisher, the subscriber and the reader are on three different nodes. */
@ExtendWith(SharedCluster.class)
class PubSubIT {
  private static final String TABLE = "pubsub-order";
  private static final int MESSAGES = 300;

  @Test
  void messagesArriveInOrderAndAfterThePublishersWrites(TestCluster cluster) throws IOException {
    cluster.createTable(TABLE, 16, "");
    try (RespConnection publisher = TestCluster.connect(cluster.node(1), TABLE, "");
        RespConnection subscriber = TestCluster.connect(cluster.node(2), TABLE, "");
        RespConnection reader = TestCluster.connect(cluster.node(3), TABLE, "")) {
      subscriber.call("PSUBSCRIBE", "news:*");
      for (int i = 0; i < MESSAGES; i++) {
        publisher.send("SET", "key" + i, "written");
        publisher.send("PUBLISH", "news:" + i % 7, "key" + i);
      }
      publisher.flush();

      for (int i = 0; i < MESSAGES; i++) {
        assertThat(subscriber.read().items()).endsWith(RespValue.bulk("key" + i));
        assertThat(reader.call("GET", "key" + i)).isEqualTo(RespValue.bulk("written"));
      }
    }
  }
}
