package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.store.InternalKeys;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplyBytesTest {
  @Test
  void storedRepliesDoNotCountAsData(@TempDir Path directory) throws StorageException {
    byte[] reply = {InternalKeys.PREFIX, InternalKeys.REPLY, 7};
    ModelImage model = new ModelImage(directory);
    model.put(0, ModelImage.key(1), new byte[50_000]);
    model.put(0, reply, new byte[200_000]);
    model.fold();
    assertThat(Images.dataBytes(model.image)).isBetween(45_000L, 55_000L);

    model.put(1, ModelImage.key(2), new byte[1]);
    model.fold();
    model.merge(new LayerMerge(model.image, 0, 2));
    assertThat(Images.dataBytes(model.image)).isBetween(45_000L, 55_000L);

    model.delete(0, reply);
    model.fold();
    assertThat(Images.dataBytes(model.image)).isEqualTo(Images.liveBytes(model.image)).isBetween(45_000L,
        55_000L);
  }
}
