package io.pika.node.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class AdminHttpTest {
  @Test
  void pagesAreWrittenAsAMapperWouldWriteThem() {
    Map<String, Object> page = Map.of("ready", false, "node", 3, "freeDiskBytes", -1L << 40, "none",
        List.of(),
        "troubles", List.of("only 3 MB are free in \"C:\\data\"\n", "größer"), "nested",
        Map.of("flags", List.of(true, 1)));
    assertThat(AdminHttp.asJson(page)).isEqualTo(JsonMapper.shared().writeValueAsString(page) + "\n");
  }
}
