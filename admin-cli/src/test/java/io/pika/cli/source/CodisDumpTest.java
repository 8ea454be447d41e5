package io.pika.cli.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodisDumpTest {
  private static final String DUMP = """
      {"slots": [{"id": 0, "group_id": 1, "action": {}}, {"id": 1, "group_id": 1, "action": {}},
                 {"id": 2, "group_id": 2, "action": {"index": 1, "state": "migrating", "target_id": 1}}],
       "group": [{"id": 1, "servers": [{"server": "10.0.0.1:6379", "action": {}}, {"server": "10.0.0.2:6379"}]},
                 {"id": 2, "servers": [{"server": "10.0.0.3:6379"}]},
                 {"id": 3, "servers": []}],
       "proxy": [{"id": 1, "token": "x", "proxy_addr": "10.0.0.9:19000"}]}""";

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private CodisDump dump(String text) throws IOException {
    return CodisDump.read(Files.writeString(directory.resolve("dump.json"), text));
  }

  @Test
  void aProductBecomesOneTableThatIsFilledFromEachMaster() throws IOException {
    CodisDump dump = dump(DUMP);
    assertThat(dump.steps("shop")).containsExactly(
        "./pika table create shop --slots 4 --password-prompt",
        "./pika import redis://10.0.0.1:6379 --table shop --replace --until-caught-up",
        "./pika import redis://10.0.0.3:6379 --table shop --replace --until-caught-up");
    assertThat(dump.notes()).anyMatch(note -> note.contains("group 1 (2), group 2 (1)"))
        .anyMatch(note -> note.contains("Codis is moving 1 slot:"));
  }

  @Test
  void whatIsNoDumpIsSaidSo() {
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> dump("{\"a\": 1}"))
        .withMessageContaining("not a dump of a Codis 3 product");
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> dump(DUMP.substring(0, 200)))
        .withMessageContaining("not valid JSON");
  }
}
