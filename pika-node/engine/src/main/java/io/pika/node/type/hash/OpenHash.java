package io.pika.node.type.hash;

import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.collection.FieldExpiries;
import io.pika.node.type.BulkDelete;
import io.pika.node.type.CollectionKey;
import io.pika.node.type.Expiry;
import io.pika.proxy.protocol.RefusalException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A hash opened by one command. Expired fields read as absent. Call {@link #save} after changes. */
public final class OpenHash {
  /** The latest expiry of a field that Redis accepts, Unix time in milliseconds. */
  public static final long MAX_EXPIRY_MS = (1L << 46) - 1;

  private final KeySpace keys;
  private final byte[] key;
  private final CollectionKey stored;
  private final long sizeBefore;
  private @Nullable FieldExpiries expiries;
  private boolean expiryChanged;
  private boolean expiryAnnounced;

  private OpenHash(byte[] key, CollectionKey stored) {
    this.keys = stored.keys();
    this.key = key;
    this.stored = stored;
    this.sizeBefore = stored.size();
    this.expiries = stored.cleanup() instanceof Cleanup.ExpiringFields fields
        ? new FieldExpiries(keys, fields)
        : null;
  }

  /** Null: there is no such key. A key of another type is refused. */
  public static @Nullable OpenHash find(KeySpace keys, byte[] key) {
    CollectionKey found = CollectionKey.find(keys, key, Entry.HASH);
    return found == null ? null : new OpenHash(key, found);
  }

  public static OpenHash findOrMake(KeySpace keys, byte[] key) {
    return new OpenHash(key, CollectionKey.findOrMake(keys, key, Entry.HASH));
  }

  /** An empty hash that replaces the key's value when it is saved with fields. */
  static OpenHash make(KeySpace keys, byte[] key) {
    return new OpenHash(key, CollectionKey.make(keys, key, Entry.HASH));
  }

  long size() {
    return stored.size() - (expiries == null ? 0 : expiries.countExpired());
  }

  /** The live fields, for reading. */
  Elements elements() {
    return expiries == null ? stored.elements() : expiries.live(stored.elements());
  }

  public byte @Nullable [] get(byte[] field) {
    return isExpired(field) ? null : stored.elements().get(field);
  }

  public boolean has(byte[] field) {
    return !isExpired(field) && stored.elements().has(field);
  }

  private boolean isExpired(byte[] field) {
    return expiries != null && expiries.isExpired(field);
  }

  /** Writes a field and returns whether it is new. */
  public boolean put(byte[] field, byte[] value, Expiry expiry) {
    boolean expired = isExpired(field);
    boolean absent = !stored.elements().has(field);
    if (absent) {
      stored.elements().add(field, value);
      stored.grow(1);
    } else {
      stored.elements().put(field, value);
    }
    if (expired && !expiryAnnounced) {
      keys.announce('h', "hexpired", key);
      expiryAnnounced = true;
    }
    if (expiry.kind() == Expiry.Kind.AT) {
      expireAt(field, expiry.atMs());
    } else if (expired || (!absent && expiry.kind() == Expiry.Kind.NEVER)) {
      persist(field);
    }
    return absent || expired;
  }

  /** Returns whether the field existed. */
  public boolean delete(byte[] field) {
    boolean existed = has(field);
    if (existed) {
      remove(field);
    }
    return existed;
  }

  /** Returns how many of the fields existed. */
  int deleteAll(List<byte[]> fields) {
    if (BulkDelete.isLarge(fields)) {
      Set<byte[]> gone = BulkDelete.matching(stored.elements(), fields, this::has);
      gone.forEach(this::persist);
      stored.grow(-gone.size());
      return gone.size();
    }
    int deleted = 0;
    for (byte[] field : fields) {
      deleted += delete(field) ? 1 : 0;
    }
    return deleted;
  }

  private void remove(byte[] field) {
    persist(field);
    stored.elements().delete(field);
    stored.grow(-1);
  }

  /** Of a field that exists: Unix time in milliseconds; 0: never. */
  public long expireAtMs(byte[] field) {
    return expiries == null ? 0 : expiries.get(field);
  }

  /** Sets the expiry of a field that exists. A time that has passed deletes it. */
  public void expireAt(byte[] field, long atMs) {
    if (atMs <= keys.nowMs()) {
      remove(field);
      return;
    }
    if (expiries == null) {
      if (keys.featureLevel() < FeatureLevel.SERVERLESS) {
        throw new RefusalException(
            "ERR hash field expiry needs feature level 2; upgrade all nodes and run 'pika upgrade finalize'");
      }
      expiries = FieldExpiries.empty(keys);
    }
    expiries.set(field, atMs);
    expiryChanged = true;
  }

  /** Removes the expiry of a field that exists, and returns whether it had one. */
  public boolean persist(byte[] field) {
    if (expiries == null || expiries.get(field) == 0) {
      return false;
    }
    expiries.set(field, 0);
    expiryChanged = true;
    return true;
  }

  /** Writes the head if it changed. A hash without live fields is deleted. */
  public void save() {
    if (!expiryChanged && stored.size() == sizeBefore) {
      return;
    }
    Cleanup.ExpiringFields summary = expiries == null ? null : expiries.summary();
    if (summary != null && summary.count() == stored.size() && summary.latestMs() <= keys.nowMs()) {
      keys.announce('h', "hexpired", key);
      keys.delete(key);
    } else {
      stored.cleanup(summary);
      stored.save();
    }
  }
}
