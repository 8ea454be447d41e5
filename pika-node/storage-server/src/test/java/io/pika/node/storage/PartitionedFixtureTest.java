package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.table.LayerWork;
import io.pika.node.storage.table.TableSeeder;
import io.pika.node.storage.tree.Partitioning;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fixture has a table with an open merge of partitioned layers, and a branch that shares their trees. Each round of
 * {@link #writeRecords} was folded and merged. It
 * must never be regenerated.
 */
class PartitionedFixtureTest {
  private static final LayerWork SMALL_STEPS = new LayerWork(new Partitioning(1500, 4, 200, 3));
  private static final int KEYS = 60;

  @TempDir Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());

  private void writeRecords() {
    for (int round = 1; round <= 7; round++) {
      model.clockMs = round;
      model.write(0, new LogRecord.DeleteRange(key(5 * round), key(5 * round + 20)));
      for (int number = round % 2; number < KEYS; number += 2) {
        model.write(0, new LogRecord.Put(key(number), ModelTable.noise(100L * round + number, 100)));
      }

    }
  }

  private static byte[] key(int number) {
    return ModelTable.bytes("key" + (100 + number));
  }

  private ManualServer server(ModelTable table, long generation) {
    return new ManualServer(directory, store, table, generation).with(SMALL_STEPS);
  }

  @Test
  void theMergeGoesOnAndTheBranchKeepsItsTrees() throws Exception {
    writeRecords();
    ModelTable branch = model.branch(2, 7);
    model.wal().trim(1, model.extent().end());
    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream("partitioned-v4.txt"))) {
      new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" "))
          .forEach(line -> store.objects.put(line[0], Base64.getDecoder().decode(line[1])));
    }
    ManualServer server = server(model, 2);
    Image image = server.table.fetchManifest().getImage();
    assertThat(image.getLayersList()).anyMatch(Layer::hasTo).anyMatch(layer -> layer.getDroppedPacks() > 0);
    assertThat(image.getRetired().getObjectsList()).isNotEmpty();
    server.assertLoadsTheModel();

    server.settle();
    assertThat(server.table.fetchManifest().getImage().getLayersList()).noneMatch(Layer::hasFrom);
    server(model, 3).assertLoadsTheModel();

    server.drop();
    assertThat(new TableSeeder(server(branch, 1).table).resume()).isPresent();
    server(branch, 1).assertLoadsTheModel();
    server(branch, 1).drop();
    assertThat(store.objects).isEmpty();
  }
}
