package io.pika.node.acl;

import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.KeyAccess;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/** Keys that may be read, written or both. */
record KeyPattern(Bytes text, Glob glob, boolean reads, boolean writes) {
  /** Asked for with every key: what each kind of access needs, found once. */
  private static final Set<KeyAccess> READING = needing(List.of("access"));
  private static final Set<KeyAccess> WRITING = needing(List.of("update", "insert", "delete"));

  private static final Bytes ALL = Bytes.of("*");

  private static Set<KeyAccess> needing(List<String> words) {
    EnumSet<KeyAccess> needing = EnumSet.allOf(KeyAccess.class);
    needing.removeIf(access -> Collections.disjoint(access.redisNames(), words));
    return needing;
  }

  KeyPattern(Bytes text, boolean reads, boolean writes) {
    this(text, new Glob(text.array()), reads, writes);
  }

  KeyPattern and(boolean alsoReads, boolean alsoWrites) {
    return new KeyPattern(text, glob, reads || alsoReads, writes || alsoWrites);
  }

  boolean admits(byte[] key, KeyAccess access, IntConsumer budget) {
    budget.accept(1);
    return (reads || !READING.contains(access)) && (writes || !WRITING.contains(access))
        && glob.surelyMatches(key, budget);
  }

  /** A pattern that ends with a star and matches the prefix matches whatever follows it. */
  boolean admitsAllWith(Bytes prefix, KeyAccess access, IntConsumer budget) {
    String pattern = text.utf8();
    return pattern.endsWith("*") && !pattern.endsWith("\\*") && !pattern.contains("[")
        && admits(prefix.array(), access, budget);
  }

  boolean readsAll() {
    return reads && text.equals(ALL);
  }

  /** As SETUSER takes it. */
  String prefix() {
    return reads && writes ? "~" : reads ? "%R~" : "%W~";
  }
}
