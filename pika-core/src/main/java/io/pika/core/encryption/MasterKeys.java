package io.pika.core.encryption;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.protobuf.ByteString;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** The keys in {@code master-key-file}. The first wraps data keys with AES-256-GCM; the others only unwrap. Immutable. */
public final class MasterKeys {
  public static final MasterKeys NONE = new MasterKeys(new LinkedHashMap<>());
  private static final int KEY_BYTES = 32;
  private static final int FINGERPRINT_BYTES = 8;
  private static final int MAX_FILE_BYTES = 64 << 10;
  private static final String FORMAT = "write one key per line, made by: openssl rand -base64 32";

  private final SequencedMap<String, Aead> byFingerprint;

  private MasterKeys(SequencedMap<String, Aead> byFingerprint) {
    this.byFingerprint = byFingerprint;
  }

  /** An empty name gives {@link #NONE}. */
  public static MasterKeys read(String file) throws KeyException {
    if (file.isEmpty()) {
      return NONE;
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return parse(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.US_ASCII));
    } catch (IOException | InvalidPathException e) {
      throw new KeyException("master-key-file " + file + " does not exist or cannot be read");
    }
  }

  /** Skips blank lines and comments. */
  public static MasterKeys parse(String text) throws KeyException {
    SequencedMap<String, Aead> keys = new LinkedHashMap<>();
    int number = 0;
    for (String line : text.lines().map(String::strip).toList()) {
      number++;
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      if (!line.matches("[A-Za-z0-9+/]{43}=?")) {
        throw new KeyException(
            "line " + number + " of master-key-file is not " + KEY_BYTES + " bytes in base64; " + FORMAT);
      }
      byte[] secret = Base64.getDecoder().decode(line);
      try {
        keys.put(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(secret), 0,
            FINGERPRINT_BYTES), new AesGcmJce(secret));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
    if (keys.isEmpty()) {
      throw new KeyException("master-key-file has no key; " + FORMAT);
    }
    return new MasterKeys(keys);
  }

  public boolean isEmpty() { return byFingerprint.isEmpty(); }

  /** Of the first key; empty if there is none. */
  public String fingerprint() {
    return isEmpty() ? "" : byFingerprint.firstEntry().getKey();
  }

  /** The caller adds the time and the generation. */
  public WrappedKey.Builder wrap(KeyId id, byte[] secret) {
    try {
      return WrappedKey.newBuilder().setId(id.key()).setMasterKey(fingerprint())
          .setCiphertext(
              ByteString.copyFrom(byFingerprint.firstEntry().getValue().encrypt(secret, id.toBytes())));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public byte[] unwrap(Keyring keyring, WrappedKey key) throws KeyException {
    KeyId id = KeyId.of(keyring, key);
    try {
      return masterOf(key).decrypt(key.getCiphertext().toByteArray(), id.toBytes());
    } catch (GeneralSecurityException e) {
      throw new KeyException("key " + id + " is damaged: it fails authentication");
    }
  }

  /** Fails unless the file has every master key that the keyring needs. */
  public void checkCovers(Keyring keyring) throws KeyException {
    for (WrappedKey key : keyring.getKeysList()) {
      masterOf(key);
    }
  }

  private Aead masterOf(WrappedKey key) throws KeyException {
    Aead master = byFingerprint.get(key.getMasterKey());
    if (master == null) {
      throw new KeyException(
          (isEmpty() ? "missing" : "wrong") + " master key: the data needs master key " + key.getMasterKey()
              + ", but master-key-file "
              + (isEmpty() ? "is not set" : "has only " + String.join(", ", byFingerprint.keySet())));
    }
    return master;
  }
}
