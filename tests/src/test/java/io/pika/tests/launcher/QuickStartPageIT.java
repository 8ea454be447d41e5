package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs every command of docs/quickstart.md, from an empty directory. */
class QuickStartPageIT {
  @Test
  void quickStartWorksOnAStandaloneServer(@TempDir Path temporary) throws Exception {
    Launcher pika = Launcher.ofCheckout(temporary, Map.of()).with(Launcher.SHORT_LIVED);
    Files.createSymbolicLink(temporary.resolve("pika"), pika.script());
    try {
      Walkthrough page = new Walkthrough("docs/quickstart.md", pika, Launcher.freeBase(14_720));
      assertThat(page.runThrough("flushdb").out().strip()).isEqualTo("OK");
      assertThat(page.runThrough("dbsize").out().strip()).isEqualTo("0");
      page.runRest();
      assertThat(pika.processes()).isEmpty();
    } finally {
      pika.run("down", "--purge", "--yes", "--kill");
    }
  }
}
