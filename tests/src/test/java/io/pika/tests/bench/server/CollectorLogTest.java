package io.pika.tests.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollectorLogTest {
  @Test
  void onlyPausesCountAndOnlyFromWhenTheyAreAskedFor(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("log"),
        "[1.1s][info][gc] GC(4) Pause Young (Normal) (G1 Evacuation Pause) 20M->5M(66M) 11.231ms\n");
    Supplier<List<Double>> pauses = new Target("node", 1, List.of(), List.of(new CollectorLog(file)))
        .pausesFromNow();
    Files.writeString(file, """
        [2.5s][info][gc] GC(5) Pause Young (Concurrent Start) (G1 Humongous Allocation) 25M->8M(87M) 1.5ms
        [2.6s][info][gc] GC(6) Pause Remark 80M->80M(135M) 0,75ms
        [2.7s][info][gc] GC(6) Concurrent Mark Cycle 44.886ms
        """, StandardOpenOption.APPEND);

    assertThat(pauses.get()).containsExactly(1.5, 0.75);
  }
}
