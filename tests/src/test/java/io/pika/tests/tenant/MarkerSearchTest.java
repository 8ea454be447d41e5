package io.pika.tests.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.codec.BlockCodecs;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A search that cannot see into compressed blocks would take them for encrypted ones. */
class MarkerSearchTest {
  @Test
  void findsAMarkerThatCompressionHides(@TempDir Path objects, @TempDir Path scratch)
      throws IOException, StorageException {
    String marker = "marker".repeat(100);
    byte[] stored;
    try (Spool out = new Spool(scratch)) {
      new BlockCodecs().encode(Block.VALUES, StandardCharsets.US_ASCII.encode(marker), null, "pack", out);
      stored = new byte[out.size()];
      out.content().get(0, stored);
    }
    Files.write(objects.resolve("pack"), stored);

    assertThat(new String(stored, StandardCharsets.ISO_8859_1)).doesNotContain(marker);
    assertThat(MarkerSearch.filesWith(marker, objects)).containsExactly("pack");
    assertThat(MarkerSearch.filesWith("another", objects)).isEmpty();
  }
}
