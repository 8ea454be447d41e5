package io.pika.node.storage.codec;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** zstd at its fastest usual level, with contexts that are made on first use. Inputs are heap buffers at position 0. One thread at a time. */
@SuppressWarnings("ByteBufferBackingArray") // With their offsets.
final class Compressor implements AutoCloseable {
  private static final int LEVEL = 1;

  private @Nullable ZstdCompressCtx compression;
  private @Nullable ZstdDecompressCtx decompression;

  /** At least ZSTD_compressBound, without a call into the library. */
  static int maxCompressedBytes(int rawBytes) {
    return rawBytes + rawBytes / 256 + 64;
  }

  int compress(ByteBuffer raw, byte[] out) {
    if (compression == null) {
      compression = new ZstdCompressCtx().setLevel(LEVEL).setContentSize(false);
    }
    return compression.compressByteArray(out, 0, out.length, raw.array(), raw.arrayOffset(), raw.limit());
  }

  int decompress(ByteBuffer frame, byte[] out, int maxBytes) {
    if (decompression == null) {
      decompression = new ZstdDecompressCtx();
    }
    return decompression.decompressByteArray(out, 0, maxBytes, frame.array(), frame.arrayOffset(),
        frame.limit());
  }

  @Override
  public void close() {
    if (compression != null) {
      compression.close();
    }
    if (decompression != null) {
      decompression.close();
    }
  }
}
