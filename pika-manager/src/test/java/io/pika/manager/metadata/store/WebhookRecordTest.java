package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Webhook;
import org.junit.jupiter.api.Test;

final class WebhookRecordTest {
  /** As feature level 4 stores it. It must stay readable. */
  private static final Bytes FIXTURE = Bytes
      .of("""
          {"id":"c","at":1,"default":true,"webhooks":[{"name":"ops","url":"https://example.com/a","format":"SLACK","tenant":-1,"secret":"whsec_AAAA"}]}""");

  @Test
  void theStoredFormStaysTheSame() {
    ClusterRecord cluster = Records.cluster(FIXTURE);
    assertThat(cluster.webhooks()).containsExactly(
        new Webhook("ops", "https://example.com/a", Webhook.Format.SLACK, Webhook.ALL, "whsec_AAAA"));
    assertThat(Records.write(cluster)).isEqualTo(FIXTURE);
  }
}
