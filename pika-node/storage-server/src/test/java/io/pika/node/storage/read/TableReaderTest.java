package io.pika.node.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TableReaderTest {
  @Test
  void aWakeLoadsTheIndexOfAtMostAGigabyte() {
    Image.Builder image = Image.newBuilder();
    LongStream.of(32, 5000, 600, 600, 128, 1 << 20)
        .forEach(megabytes -> image.addLayers(Layer.newBuilder().setRawBytes(megabytes << 20)));

    assertThat(TableReader.newestLayers(image.build()).getLayersList())
        .extracting(layer -> layer.getRawBytes() >> 20).containsExactly(32L, 600L, 128L);
  }
}
