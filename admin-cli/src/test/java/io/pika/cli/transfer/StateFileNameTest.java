package io.pika.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.redis.RedisAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFileNameTest {
  @Test
  void aUserHasItsOwnFileUnlessAnOlderReleaseLeftOne(@TempDir Path directory) throws IOException {
    RedisAddress anonymous = RedisAddress.parse("redis://127.0.0.1:1/3");
    RedisAddress acme = RedisAddress.parse("redis://acme:secret@127.0.0.1:1/3");
    StateFile plain = new StateFile(StateFile.defaultPath(directory, "dump.rdb", anonymous, ""));

    plain.save(new StateFile.State("dump.rdb", anonymous.identity(), "run", null, List.of(), false));
    assertThat(StateFile.defaultPath(directory, "dump.rdb", acme, "")).isNotEqualTo(plain.path());

    plain.save(new StateFile.State("dump.rdb", acme.toString(), "run", null, List.of(), false));
    assertThat(StateFile.defaultPath(directory, "dump.rdb", acme, "")).isEqualTo(plain.path());
  }
}
