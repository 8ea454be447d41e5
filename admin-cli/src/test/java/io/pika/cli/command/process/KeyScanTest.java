package io.pika.cli.command.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.cli.api.FakeManager;
import io.pika.cli.api.ManagerApi;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyScanTest {
  private static final String QUERY = "POST /tables/shop/query";
  private static final String FIRST_PAGE = "{\"results\": [{\"result\": [\"Nw==\", [\"YQ==\", \"Yg==\"]]}]}";

  private static KeyScan scan(FakeManager manager) {
    manager.otherwise = "{}";
    return new KeyScan(new ManagerApi(List.of(URI.create(manager.url())), null, null), "shop");
  }

  @Test
  void readsEveryPage() throws Exception {
    try (FakeManager manager = new FakeManager()) {
      manager.answer(QUERY, 200, FIRST_PAGE).answer(QUERY, 200,
          "{\"results\": [{\"result\": [\"MA==\", [\"Yw==\"]]}]}");
      assertThat(scan(manager).run()).isEqualTo("read 3 keys");
    }
  }

  @Test
  void anUnreadableLaterPageFailsTheScan() throws Exception {
    try (FakeManager manager = new FakeManager()) {
      manager.answer(QUERY, 200, FIRST_PAGE).answer(QUERY, 200,
          "{\"results\": [{\"error\": \"ERR object 7.pack is damaged\"}]}");
      assertThatThrownBy(scan(manager)::run).hasMessageContaining("7.pack is damaged");
    }
  }
}
