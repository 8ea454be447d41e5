package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.log.LogRecord;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture holds the objects that format version 1 wrote for these records. It must never be regenerated. */
class ObjectFormatTest {
  @TempDir Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());

  @BeforeEach
  void restoreFixture() throws Exception {
    model.write(0, new LogRecord.Put(bytes("a"), bytes("1")),
        new LogRecord.Put(bytes("b"), new byte[70_000]));
    model.write(3, new LogRecord.Put(bytes("c"), bytes("2")),
        new LogRecord.Put(bytes("d".repeat(200)), bytes("")));
    model.epoch = 5;
    model.write(0, new LogRecord.Delete(bytes("a")), new LogRecord.Put(bytes("e"), bytes("3")));
    model.write(3, new LogRecord.DeleteRange(bytes("c"), bytes("d")));
    model.wal().trim(1, model.extent().end());
    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream("objects-v1.txt"))) {
      new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" "))
          .forEach(line -> store.objects.put(line[0], Base64.getDecoder().decode(line[1])));
    }
  }

  @Test
  void versionOneLoadsAndFolds() throws Exception {
    new ManualServer(directory, store, model, 2).assertLoadsTheModel();
    model.put("f", 70_000);
    new ManualServer(directory, store, model, 2).settle();
    assertThat(store.keysEndingIn(".delta")).isEmpty();
    new ManualServer(directory, store, model, 3).assertLoadsTheModel();
  }

  @Test
  void historyHintsKeepTheirFieldNumbers() throws Exception {
    assertThat(Manifest.parseFrom(HexFormat.of().parseHex("d00109d80107e00101")))
        .isEqualTo(
            Manifest.newBuilder().setRetiredBytes(9).setExpiredBytes(7).setHistoryLimited(true).build());
  }

  @Test
  void newerVersionIsRefused() {
    ByteBuffer manifest = ByteBuffer.wrap(store.objects.lastEntry().getValue()).putInt(4, 5);
    CRC32C crc = new CRC32C();
    crc.update(manifest.array(), 0, manifest.limit() - 4);
    manifest.putInt(manifest.limit() - 4, (int) crc.getValue());
    ManualServer server = new ManualServer(directory, store, model, 2);
    assertThatThrownBy(server::assertLoadsTheModel).hasMessageContainingAll(store.objects.lastKey(),
        "format version 5", "upgrade");
    assertThatThrownBy(server::settle).hasMessageContaining("format version 5");
  }
}
