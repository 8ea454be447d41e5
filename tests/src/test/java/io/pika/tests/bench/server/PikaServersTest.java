package io.pika.tests.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PikaServersTest {
  @Test
  void tunablesThatTheCLibraryHasCutAreOneVariableAgain() {
    assertThat(PikaServers.variables("A=b=c\0GLIBC_TUNABLES=glibc.x=1\0glibc.y=2\0EMPTY=\0"))
        .isEqualTo(Map.of("A", "b=c", "GLIBC_TUNABLES", "glibc.x=1:glibc.y=2", "EMPTY", ""));
  }
}
