package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyException;
import io.pika.node.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.function.Consumer;

/** Connects buffers to Tink's streams. */
final class Streams {
  private static final int COPY_BYTES = 4096;

  private Streams() {}

  /** Most messages are far smaller than the buffer that {@link InputStream#transferTo} allocates. */
  private static void copy(InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[COPY_BYTES];
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      out.write(buffer, 0, count);
    }
  }

  /** The sink must copy what it receives. */
  private static OutputStream writingTo(Consumer<ByteBuffer> sink) {
    return new OutputStream() {
      @Override
      public void write(int value) {
        sink.accept(ByteBuffer.wrap(new byte[]{(byte) value}));
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        sink.accept(ByteBuffer.wrap(bytes, offset, length));
      }
    };
  }

  /** Consumes the parts in order. Reads are short only at the end, as Tink expects for a stream's header. */
  static InputStream reading(Iterator<ByteBuffer> parts) {
    return new InputStream() {
      private ByteBuffer part = ByteBuffer.allocate(0);

      @Override
      public int read() {
        return advance() ? Byte.toUnsignedInt(part.get()) : -1;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) {
        int copied = 0;
        while (copied < length && advance()) {
          int count = Math.min(length - copied, part.remaining());
          part.get(bytes, offset + copied, count);
          copied += count;
        }
        return copied == 0 && length > 0 ? -1 : copied;
      }

      private boolean advance() {
        while (!part.hasRemaining() && parts.hasNext()) {
          part = parts.next();
        }
        return part.hasRemaining();
      }
    };
  }

  static void encrypt(DataKey key, byte[] associatedData, InputStream plain, Consumer<ByteBuffer> sink) {
    try (OutputStream out = key.encrypt(writingTo(sink), associatedData)) {
      copy(plain, out);
    } catch (IOException e) {
      throw new IllegalStateException("encryption failed", e);
    }
  }

  /** Errors begin with the given name. After an error, the sink may have received a part of the message. */
  static void decrypt(DecryptionKeys keys, byte[] associatedData, InputStream message, String name,
      Consumer<ByteBuffer> sink) throws StorageException {
    try (InputStream plain = keys.forReading(DataKey.readId(message)).decrypt(message, associatedData)) {
      copy(plain, writingTo(sink));
    } catch (IOException e) {
      throw StorageException.broken(name + " is damaged: it fails authentication");
    } catch (KeyException e) {
      throw StorageException.broken(name + " cannot be decrypted: " + e.getMessage());
    } catch (StorageException e) {
      throw e.kind() == StorageException.Kind.BROKEN
          ? StorageException.broken(name + " cannot be decrypted: " + e.getMessage())
          : e;
    }
  }
}
