package io.pika.core.encryption;

import com.google.common.base.Suppliers;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * A tenant's key for Tink's streaming AEAD, with the parameters of AES256_GCM_HKDF_4KB. Each message has its own derived key, so GCM's
 * limit on random nonces does not apply, and a message may be larger than the heap. Thread-safe.
 *
 * <pre>| version u8 | keyring id 16 | key id u32 | Tink ciphertext |</pre>
 */
public final class DataKey {
  public static final int SECRET_BYTES = 32;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 1 + KeyId.BYTES;
  private static final int SEGMENT_BYTES = 4096;
  private static final String HMAC = "HmacSHA256";

  private final KeyId id;
  private final AesGcmHkdfStreaming aead;
  /** Never updated, only cloned. */
  private final Supplier<Mac> objectKeys;

  public DataKey(KeyId id, byte[] secret) {
    this.id = id;
    byte[] ownSecret = secret.clone();
    objectKeys = Suppliers.memoize(() -> extract(ownSecret));
    try {
      // Not through Tink's registry, whose classes every pool process would have to load.
      aead = new AesGcmHkdfStreaming(secret, "HmacSha256", SECRET_BYTES, SEGMENT_BYTES, 0);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("key " + id + " is invalid", e);
    }
  }

  public KeyId id() {
    return id;
  }

  /** The AES-256 key of one object: HKDF-SHA256 (RFC 5869) with the salt "pika object key" and the object's name as its info. */
  public SecretKey forObject(String object) {
    try {
      Mac expand = (Mac) objectKeys.get().clone();
      expand.update(object.getBytes(StandardCharsets.UTF_8));
      expand.update((byte) 1);
      return new SecretKeySpec(expand.doFinal(), "AES");
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Mac extract(byte[] secret) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec("pika object key".getBytes(StandardCharsets.US_ASCII), HMAC));
      mac.init(new SecretKeySpec(mac.doFinal(secret), HMAC));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public long encryptedSize(long plainBytes) {
    return HEADER_BYTES + aead.expectedCiphertextSize(plainBytes);
  }

  /** The message is complete when the result is closed. It decrypts only with the same associated data. */
  public OutputStream encrypt(OutputStream out, byte[] associatedData) throws IOException {
    out.write(VERSION);
    out.write(id.toBytes());
    try {
      return aead.newEncryptingStream(out, associatedData);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** Consumes the header of a message. */
  public static KeyId readId(InputStream in) throws IOException, KeyException {
    ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
    if (header.limit() < HEADER_BYTES) {
      throw new EOFException();
    }
    int version = Byte.toUnsignedInt(header.get());
    if (version != VERSION) {
      throw new KeyException("it has encryption format version " + version + "; upgrade this node");
    }
    return KeyId.read(header);
  }

  /** Continues after {@link #readId}. Reads return only authentic bytes; the caller must read to the end to detect truncation. */
  public InputStream decrypt(InputStream in, byte[] associatedData) throws IOException {
    try {
      return aead.newDecryptingStream(in, associatedData);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }
}
