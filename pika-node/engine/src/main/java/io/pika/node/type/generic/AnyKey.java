package io.pika.node.type.generic;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.collection.SortedSetLayout;
import io.pika.node.type.Presence;
import io.pika.node.type.Refusals;
import io.pika.node.type.hash.Hashes;
import io.pika.node.type.list.OpenList;
import io.pika.node.type.rank.OrderBounds;
import io.pika.node.type.set.Sets;
import io.pika.node.type.string.StringEncoding;
import io.pika.node.type.zset.SortedSets;
import io.pika.proxy.rdb.RdbType;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What can be done to a key of any type (Redis 7.0 {@code db.c}, {@code expire.c}). */
public final class AnyKey {
  /** {@link #expireAtMs} of a key that is not there. */
  public static final long ABSENT = -2;
  /** {@link #expireAtMs} of a key that stays for ever. */
  public static final long STAYS = -1;

  /** What must be true of a key's old expiry for EXPIRE to change it. "Never" is later than any instant. */
  public enum ExpireCondition {
    /** It stays for ever until now. */
    NONE_BEFORE,
    /** It has an expiry. */
    SOME_BEFORE,
    /** The new instant is after the old one. */
    LATER,
    /** The new instant is before the old one. */
    EARLIER;

    /** @param oldMs 0: never */
    public boolean isMet(long oldMs, long newMs) {
      return switch (this) {
        case NONE_BEFORE -> oldMs == 0;
        case SOME_BEFORE -> oldMs != 0;
        case LATER -> oldMs != 0 && newMs > oldMs;
        case EARLIER -> oldMs == 0 || newMs < oldMs;
      };
    }
  }

  private AnyKey() {}

  public static boolean exists(KeySpace keys, byte[] key) {
    return keys.findHead(key) != null;
  }

  /** The type's name in Redis' words; "none" for an absent key. */
  public static String typeName(KeySpace keys, byte[] key) {
    KeyHead head = keys.findHead(key);
    return head == null ? "none" : typeName(head.type());
  }

  public static String typeName(byte type) {
    return switch (type) {
      case Entry.STRING, Entry.PAGED_STRING -> "string";
      case Entry.HASH -> "hash";
      case Entry.LIST -> "list";
      case Entry.SET -> "set";
      case Entry.ZSET -> "zset";
      case Entry.JSON, Entry.PAGED_JSON -> RdbType.Kind.JSON.typeName();
      case Entry.BLOOM -> RdbType.Kind.BLOOM.typeName();
      case Entry.STREAM -> "stream";
      default -> throw new IllegalStateException("no type has code " + type);
    };
  }

  /** When the key goes, Unix time in milliseconds, or {@link #STAYS}, or {@link #ABSENT}. */
  public static long expireAtMs(KeySpace keys, byte[] key) {
    KeyHead head = keys.findHead(key);
    if (head == null) {
      return ABSENT;
    }
    return head.expires() ? head.expireAtMs() : STAYS;
  }

  /** Sets when a key goes; one that has passed deletes it. False if it is not there or a condition is not met. */
  public static boolean expireAt(KeySpace keys, byte[] key, long atMs, Set<ExpireCondition> conditions) {
    Entry entry = keys.find(key);
    if (entry == null) {
      return false;
    }
    for (ExpireCondition condition : conditions) {
      if (!condition.isMet(entry.expireAtMs(), atMs)) {
        return false;
      }
    }
    return atMs <= keys.nowMs() ? keys.delete(key) : keys.expireAt(key, atMs);
  }

  /** Lets a key stay for ever; false if it does already, or is not there. */
  public static boolean persist(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    return entry != null && entry.expires() && keys.expireAt(key, 0);
  }

  /** Copies value and expiry; false if there is nothing to copy, or something in its place that may not go. */
  public static boolean copy(KeySpace keys, byte[] from, byte[] to, Presence target) {
    Entry entry = keys.find(from);
    if (entry == null || !target.admits(exists(keys, to))) {
      return false;
    }
    keys.put(to, !entry.isCollection() ? entry : copied(keys, entry));
    return true;
  }

  /** Element names that enclose a list or a sorted set's order, without the tombstones of earlier pops. Null for other types. */
  public static @Nullable KeyRange ends(Entry entry) {
    if (entry.type() == Entry.ZSET) {
      OrderBounds bounds = new OrderBounds(SortedSetLayout.ORDER, entry.head().own());
      return new KeyRange(bounds.from(), bounds.to(), KeyRange.Order.UP);
    }
    return entry.type() == Entry.LIST ? OpenList.ends(entry.head()) : null;
  }

  /** The entry of a new collection with copies of all elements. */
  public static Entry copied(KeySpace keys, Entry entry) {
    return copied(keys, keys, entry);
  }

  /** The same, from one table to another. */
  public static Entry copied(KeySpace from, KeySpace to, Entry entry) {
    CollectionHead head = entry.head();
    Cleanup cleanup = head.cleanup();
    if (cleanup instanceof Cleanup.ExpiringFields(long dueMs, long latestMs, long count, long index)) {
      cleanup = new Cleanup.ExpiringFields(dueMs, latestMs, count, copyElements(from, to, index));
    }
    return Entry.collection(entry.type(),
        new CollectionHead(copyElements(from, to, head.id()), head.size(), head.own(), cleanup),
        entry.expireAtMs());
  }

  private static long copyElements(KeySpace from, KeySpace to, long source) {
    long id = to.newCollection();
    Elements target = to.elements(id);
    try (ElementWalk walk = from.elements(source).walk(Elements.FROM_START, null)) {
      while (walk.next()) {
        target.put(walk.name(), walk.value());
      }
    }
    return id;
  }

  /** Moves value and expiry; false if something is in its place that may not go. An absent key is refused. */
  public static boolean rename(KeySpace keys, byte[] from, byte[] to, Presence target) {
    Entry entry = keys.find(from);
    if (entry == null) {
      throw Refusals.NO_SUCH_KEY;
    }
    if (!target.admits(exists(keys, to))) {
      return false;
    }
    if (!Arrays.equals(from, to)) {
      keys.rename(from, to);
    }
    return true;
  }

  /** The name of the form in which Redis would keep the value in memory after it was loaded; null for no key. */
  public static @Nullable String encoding(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    return entry == null ? null : encoding(keys, key, entry);
  }

  private static String encoding(KeySpace keys, byte[] key, Entry entry) {
    return switch (entry.type()) {
      case Entry.STRING -> StringEncoding.of(entry.value()).redisName();
      case Entry.PAGED_STRING, Entry.JSON, Entry.PAGED_JSON, Entry.BLOOM -> StringEncoding.RAW.redisName();
      case Entry.HASH -> {
        String compact = entry.head().cleanup() == null ? "listpack" : "listpackex";
        yield Hashes.isCompact(keys, key) ? compact : "hashtable";
      }
      case Entry.SET -> Sets.isOfNumbers(keys, key) ? "intset" : "hashtable";
      case Entry.LIST -> "quicklist";
      case Entry.ZSET -> SortedSets.isCompact(keys, key) ? "listpack" : "skiplist";
      case Entry.STREAM -> "stream";
      default -> throw new IllegalStateException("no type has code " + entry.type());
    };
  }
}
