package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The records of one WAL append, encrypted as one message. The result is again a sequence of records, so WAL servers check and store it
 * like any other. Only the last record grows, so the offsets of the others do not change.
 *
 * <pre>
 * plain:     | length u32 | table u32 | slot u16 | epoch u64 | index u64 | payload |
 * encrypted: | length u32 | table u32 | slot u16 | epoch u64 | index u64 | ~offset in the append i32 | append length u32 | part |
 * </pre>
 *
 * The parts form one {@link DataKey} message of all payloads, which authenticates the headers. A payload begins with a time, so a negative
 * number in its place marks an encrypted record.
 */
public final class EncryptedAppend {
  public static final int HEADER_BYTES = 34;
  private static final int PAYLOAD_AT = 26;
  private static final int MIN_RECORD_BYTES = 42;
  /** Only cloned, which saves each commit the search for a provider. */
  private static final MessageDigest EMPTY_DIGEST = newDigest();

  /** Where the append around a record starts, counted back from the record, and how long it is. */
  public record Span(int distance, int bytes) {}

  private EncryptedAppend() {}

  /** Takes the first {@link #HEADER_BYTES} of a record. Null if it is not encrypted. */
  public static @Nullable Span span(ByteBuffer header) {
    int marker = header.getInt(PAYLOAD_AT);
    return marker < 0 ? new Span(~marker, header.getInt(PAYLOAD_AT + Integer.BYTES)) : null;
  }

  /** The buffer starts at position 0 and has at least one record. */
  static int encryptedSize(ByteBuffer plain, DataKey key) {
    long records = starts(plain).count();
    return Math.toIntExact(records * HEADER_BYTES + key.encryptedSize(plain.limit() - records * PAYLOAD_AT));
  }

  static void encrypt(ByteBuffer plain, DataKey key, Consumer<ByteBuffer> out) {
    int total = encryptedSize(plain, key);
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    IntFunction<ByteBuffer> headers = at -> {
      header.clear().put(0, plain, at, PAYLOAD_AT).putInt(PAYLOAD_AT, ~at).putInt(PAYLOAD_AT + Integer.BYTES,
          total);
      return end(plain, at) == plain.limit() ? header.putInt(0, total - at - Integer.BYTES) : header;
    };
    Streams.encrypt(key, digest(plain, headers), bodies(plain, PAYLOAD_AT), new RecordFiller(headers, out));
  }

  /** Writes records of the same lengths, in the form that {@link RecordView#markDecrypted} describes. Errors begin with the name. */
  public static void decrypt(ByteBuffer stored, DecryptionKeys keys, String name, Consumer<ByteBuffer> out)
      throws StorageException {
    if (!isWellFormed(stored)) {
      throw StorageException.broken(name + " is damaged: it does not consist of whole records");
    }
    ByteBuffer header = ByteBuffer.allocate(PAYLOAD_AT);
    CRC32C crc = new CRC32C();
    RecordFiller records = new RecordFiller(at -> {
      crc.reset();
      crc.update(stored.slice(at + Integer.BYTES, stored.getInt(at)));
      RecordView.markDecrypted(header.clear().put(0, stored, at, PAYLOAD_AT), (int) crc.getValue());
      return header;
    }, out);
    Streams.decrypt(keys, digest(stored, at -> stored.slice(at, HEADER_BYTES)), bodies(stored, HEADER_BYTES),
        name, records);
    records.accept(RecordView.padding(stored.limit() - records.written));
  }

  private static boolean isWellFormed(ByteBuffer records) {
    int at = 0;
    while (records.limit() - at >= MIN_RECORD_BYTES && end(records, at) >= at + MIN_RECORD_BYTES) {
      at = end(records, at);
    }
    return at == records.limit();
  }

  private static int end(ByteBuffer records, int start) {
    return start + Integer.BYTES + records.getInt(start);
  }

  private static IntStream starts(ByteBuffer records) {
    return IntStream.iterate(0, at -> at < records.limit(), at -> end(records, at));
  }

  private static InputStream bodies(ByteBuffer records, int headerBytes) {
    return Streams.reading(starts(records)
        .mapToObj(at -> records.slice(at + headerBytes, end(records, at) - at - headerBytes)).iterator());
  }

  private static byte[] digest(ByteBuffer records, IntFunction<ByteBuffer> headers) {
    try {
      MessageDigest digest = (MessageDigest) EMPTY_DIGEST.clone();
      starts(records).forEach(at -> digest.update(headers.apply(at)));
      return digest.digest();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Spreads a byte stream over records. It asks for each header by its offset, and the header says how much follows. */
  private static final class RecordFiller implements Consumer<ByteBuffer> {
    private final IntFunction<ByteBuffer> headers;
    private final Consumer<ByteBuffer> out;
    private int written;
    private int recordEnd;

    RecordFiller(IntFunction<ByteBuffer> headers, Consumer<ByteBuffer> out) {
      this.headers = headers;
      this.out = out;
    }

    @Override
    public void accept(ByteBuffer bytes) {
      for (int at = bytes.position(); at < bytes.limit();) {
        if (written == recordEnd) {
          ByteBuffer header = headers.apply(written);
          recordEnd += end(header, 0);
          written += header.remaining();
          out.accept(header);
        }
        int count = Math.min(bytes.limit() - at, recordEnd - written);
        out.accept(bytes.slice(at, count));
        at += count;
        written += count;
      }
    }
  }
}
