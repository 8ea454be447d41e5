package io.pika.node.type.zset;

import static io.pika.node.store.collection.SortedSetLayout.MEMBERS;
import static io.pika.node.store.collection.SortedSetLayout.ORDER;
import static io.pika.node.store.collection.SortedSetLayout.ORDER_BYTES;
import static io.pika.node.store.collection.SortedSetLayout.order;
import static io.pika.node.store.collection.SortedSetLayout.orderName;

import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.collection.SortedSetLayout;
import io.pika.node.type.BulkDelete;
import io.pika.node.type.CollectionKey;
import io.pika.node.type.Direction;
import io.pika.node.type.ElementRun;
import io.pika.node.type.MemberHash;
import io.pika.node.type.OrderedMembers;
import io.pika.node.type.PageBudget;
import io.pika.node.type.Slice;
import io.pika.node.type.rank.OrderBounds;
import io.pika.node.type.rank.RankIndex;
import io.pika.node.type.zset.MemberRange.ByName;
import io.pika.node.type.zset.MemberRange.ByRank;
import io.pika.node.type.zset.MemberRange.ByScore;
import io.pika.node.type.zset.MemberRange.NameBound;
import io.pika.node.type.zset.MemberRange.ScoreBound;
import io.pika.proxy.algebra.Member;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One sorted set, opened by one command: where its members lie.
 *
 * <pre>
 * | 'm' | hash u32 | member |   -> | score f64 |    by member; the hash is for even draws and scans
 * | 's' | order u64 | member |  -> nothing          by score and then by member
 * | 'c' | ... |                                     how many there are where: see RankIndex
 * </pre>
 *
 * <p>The order of a score is its bits, turned so that they compare as unsigned bytes. -0 is kept as 0, for the two are the
 * same place in the order.
 */
public final class SortedSet implements OrderedMembers {
  /** The score of what is no member. */
  public static final double ABSENT = Double.NaN;

  private static final byte RANKS = 'c';

  public static final byte[] MEMBERS_FROM = {MEMBERS};
  public static final byte[] MEMBERS_TO = {MEMBERS + 1};
  private static final byte[] ORDER_FROM = {ORDER};
  private static final byte[] ORDER_TO = {ORDER + 1};
  private static final byte[] NO_VALUE = {};
  /** What is not worth a look into the index, or a range to delete. */
  private static final int FEW = 128;
  /** What is taken out member by member: the index has few blocks to change. */
  private static final int ONE_BY_ONE = 4;
  /** A removal with more effects than this leaves the member index to the expirer, see {@link SortedSetLayout}. */
  private static final long EAGER_REMOVAL_BYTES = 4 << 20;

  private final CollectionKey key;
  private final Elements elements;
  private final OrderBounds ends;
  private final RankIndex ranks;

  /** A piece of the order: names from one to another, exclusive. */
  private record Stretch(byte[] from, byte[] to) {
    boolean isEmpty() { return Arrays.compareUnsigned(from, to) >= 0; }

    boolean contains(byte[] name) {
      return Arrays.compareUnsigned(name, from) >= 0 && Arrays.compareUnsigned(name, to) < 0;
    }
  }

  private SortedSet(CollectionKey key) {
    this.key = key;
    this.elements = key.elements();
    this.ends = new OrderBounds(ORDER, key.own());
    this.ranks = new RankIndex(elements, ORDER, RANKS, RankIndex.Shape.DEFAULT, ends);
  }

  /** The sorted set of a live key; null: there is none. A key of another type is refused. */
  public static @Nullable SortedSet find(KeySpace keys, byte[] key) {
    CollectionKey found = CollectionKey.find(keys, key, Entry.ZSET);
    return found == null ? null : new SortedSet(found);
  }

  /** An empty one, which becomes a key, in place of whatever it was, when it is saved with members. */
  public static SortedSet make(KeySpace keys, byte[] key) {
    return new SortedSet(CollectionKey.make(keys, key, Entry.ZSET));
  }

  static SortedSet findOrMake(KeySpace keys, byte[] key) {
    return new SortedSet(CollectionKey.findOrMake(keys, key, Entry.ZSET));
  }

  @Override
  public long size() {
    return key.size();
  }

  /** Writes size and metadata, after all changes. */
  public void save() {
    if (size() > 0 && ends.areChanged()) {
      ends.find(elements);
      key.own(ends.encode());
    }
    key.save();
  }

  /** The same, after changes of scores. @param added whether there are more members */
  void save(boolean added) {
    if (added || ends.areChanged()) {
      save();
    }
  }

  /** A member's score, or {@link #ABSENT}. */
  @Override
  public double score(byte[] member) {
    byte[] name = memberName(member);
    byte[] found = elements.get(name);
    return found == null || isStale(name, found) ? ABSENT : ByteBuffer.wrap(found).getDouble();
  }

  private boolean isStale(byte[] memberName, byte[] score) {
    return key.cleanup() != null && SortedSetLayout.isStale(elements, memberName, score);
  }

  /** Writes a member's score. @param before the other score that it has, or {@link #ABSENT} */
  public void put(byte[] member, double score, double before) {
    double kept = score == 0 ? 0 : score;
    byte[] name = orderName(kept, member);
    byte[] value = ByteBuffer.allocate(Double.BYTES).putDouble(kept).array();
    ranks.beforeChange();
    elements.add(name, NO_VALUE);
    ends.added(name);
    if (Double.isNaN(before)) {
      if (key.cleanup() == null) {
        elements.add(memberName(member), value);
      } else {
        elements.put(memberName(member), value);
      }
      key.grow(1);
      ranks.added(name, size());
    } else {
      elements.put(memberName(member), value);
      byte[] old = orderName(before, member);
      elements.delete(old);
      ends.removed(old);
      ranks.moved(old, name, size());
    }
  }

  /** Takes a member out; false: it is none. */
  boolean remove(byte[] member) {
    double score = score(member);
    if (Double.isNaN(score)) {
      return false;
    }
    removeName(orderName(score, member));
    return true;
  }

  /** Returns how many of them were members. */
  int removeAll(List<byte[]> members) {
    if (BulkDelete.isLarge(members)) {
      return removeInBulk(members);
    }
    int removed = 0;
    for (byte[] member : members) {
      removed += remove(member) ? 1 : 0;
    }
    return removed;
  }

  private int removeInBulk(List<byte[]> members) {
    List<byte[]> found = new ArrayList<>();
    for (byte[] member : members) {
      double score = score(member);
      if (!Double.isNaN(score)) {
        found.add(orderName(score, member));
      }
    }
    List<byte[]> names = List.copyOf(BulkDelete.matching(elements, found, _ -> true));
    if (BulkDelete.effectBytes(names) > eagerRemovalBytes()) {
      key.cleanup(new Cleanup.StaleMembers(key.keys().nowMs(), 0));
    } else {
      names.forEach(name -> elements.delete(memberName(memberOf(name))));
    }
    names.forEach(ends::removed);
    key.grow(-names.size());
    ranks.removedAll(names, size());
    return names.size();
  }

  private long eagerRemovalBytes() {
    return key.keys().featureLevel() < FeatureLevel.SERVERLESS ? Long.MAX_VALUE : EAGER_REMOVAL_BYTES;
  }

  private void removeName(byte[] name) {
    ranks.beforeChange();
    elements.delete(memberName(memberOf(name)));
    elements.delete(name);
    ends.removed(name);
    key.grow(-1);
    ranks.removed(name, size());
  }

  /** Takes the first members out, read in a direction, and hands them out; but not all: that is for the key to go. */
  void take(long count, Direction direction, ScoredMembers out) {
    ByRank first = new ByRank(0, count - 1);
    if (count > ONE_BY_ONE) {
      each(first, direction, Slice.WHOLE, out);
      removeAll(direction == Direction.UP ? first : new ByRank(-count, -1), count);
      return;
    }
    List<byte[]> names = new ArrayList<>();
    run(first, direction).each((name, value) -> names.add(name));
    for (byte[] name : names) {
      out.take(memberOf(name), scoreOf(name));
      removeName(name);
    }
  }

  /** How many members come before this one, which has this score. */
  long rank(byte[] member, double score) {
    return ranks.rankOfName(orderName(score, member), size());
  }

  long count(MemberRange range) {
    return switch (range) {
      case ByRank places -> length(places);
      case ByScore scores -> count(stretch(scores));
      case ByName names -> count(stretch(names));
    };
  }

  private long count(Stretch stretch) {
    return stretch.isEmpty() ? 0 : ranks.count(stretch.from, stretch.to, size());
  }

  /** Hands out the members of a range, in order. */
  public void each(MemberRange range, Direction direction, Slice slice, ScoredMembers out) {
    run(range, direction, slice).each((name, value) -> out.take(memberOf(name), scoreOf(name)));
  }

  /** The members of a range, in order. @param slice what of it; of a range of places always the whole */
  ElementRun run(MemberRange range, Direction direction, Slice slice) {
    return switch (range) {
      case ByRank places -> run(places, direction);
      case ByScore scores -> run(stretch(scores), direction, slice);
      case ByName names -> run(stretch(names), direction, slice);
    };
  }

  /** Takes a member; false: that was enough. */
  @FunctionalInterface
  public interface Visitor {
    boolean take(byte[] member, double score);
  }

  /** Hands out all members, in order, until one is enough. */
  public void eachWhile(Visitor out) {
    eachWhile(whole(), out);
  }

  /** Hands out the members of a range, in order, until one is enough. */
  void eachWhile(ByScore range, Visitor out) {
    eachWhile(stretch(range), out);
  }

  private void eachWhile(Stretch stretch, Visitor out) {
    try (ElementWalk walk = elements.walk(stretch.from, stretch.to)) {
      while (walk.next() && out.take(memberOf(walk.name()), scoreOf(walk.name()))) {
        continue;
      }
    }
  }

  /** Hands out the member at a place. @param place from 0, below the size */
  void at(long place, ScoredMembers out) {
    byte[] name = ranks.nameAt(place, size());
    out.take(memberOf(name), scoreOf(name));
  }

  /**
   * Hands out members by hash, from one on, until a page is full; those of one hash come together.
   *
   * @param cursor a hash; 0 begins
   * @return the hash to go on with; 0: that was all
   */
  long scan(long cursor, PageBudget left, ScoredMembers out) {
    long last = -1;
    try (ElementWalk walk = elements.walk(joined(MEMBERS_FROM, MemberHash.from(cursor)), MEMBERS_TO)) {
      while (walk.next()) {
        byte[] hashed = Arrays.copyOfRange(walk.name(), 1, walk.name().length);
        long hash = MemberHash.hash(hashed);
        if (left.isSpent() && hash != last) {
          return hash;
        }
        last = hash;
        left.take(hashed.length);
        if (!isStale(walk.name(), walk.value())) {
          out.take(MemberHash.member(hashed), ByteBuffer.wrap(walk.value()).getDouble());
        }
      }
    }
    return 0;
  }

  @Override
  public List<Member> after(@Nullable Member last, int most) {
    List<Member> members = new ArrayList<>();
    byte[] from = last == null ? MEMBERS_FROM : after(memberName(last.bytes()));
    try (ElementWalk walk = elements.walk(from, MEMBERS_TO)) {
      for (long bytes = 0; members.size() < most && bytes < ENOUGH_BYTES && walk.next();) {
        if (isStale(walk.name(), walk.value())) {
          continue;
        }
        ByteBuffer name = ByteBuffer.wrap(walk.name(), 1, walk.name().length - 1);
        int hash = name.getInt();
        byte[] member = new byte[name.remaining()];
        name.get(member);
        members.add(new Member(hash, member, ByteBuffer.wrap(walk.value()).getDouble()));
        bytes += members.getLast().bytes().length;
      }
    }
    return members;
  }

  /** Bytes of the longest member; looks at all. */
  int longestMember() {
    int longest = 0;
    try (ElementWalk walk = elements.walk(ends.from(), ends.to())) {
      while (walk.next()) {
        longest = Math.max(longest, walk.name().length - ORDER_BYTES);
      }
    }
    return longest;
  }

  private ElementRun run(ByRank places, Direction direction) {
    long length = length(places);
    if (length == 0) {
      return ElementRun.none(elements);
    }
    long start = start(places);
    Stretch rest = start == 0 ? whole() : restFrom(start, whole(), direction);
    return new ElementRun(elements, rest.from, rest.to, direction, 0, length, length, () -> length);
  }

  private ElementRun run(Stretch stretch, Direction direction, Slice slice) {
    if (slice.isEmpty() || stretch.isEmpty() || slice.offset() >= size()) {
      return ElementRun.none(elements);
    }
    long most = slice.count() < 0 ? Long.MAX_VALUE : slice.count();
    if (slice.offset() <= FEW) {
      return run(stretch, direction, slice.offset(), most);
    }
    long before = direction == Direction.UP
        ? ranks.rank(stretch.from, size())
        : size() - ranks.rank(stretch.to, size());
    return before + slice.offset() < size()
        ? run(restFrom(before + slice.offset(), stretch, direction), direction, 0, most)
        : ElementRun.none(elements);
  }

  private ElementRun run(Stretch stretch, Direction direction, long skip, long most) {
    return stretch.isEmpty()
        ? ElementRun.none(elements)
        : new ElementRun(elements, stretch.from, stretch.to, direction, skip, most, ElementRun.UNKNOWN,
            () -> count(stretch));
  }

  /** What is left of a stretch, read from a place in the order of reading; empty if that lies outside. */
  private Stretch restFrom(long place, Stretch stretch, Direction direction) {
    byte[] first = ranks.nameAt(direction == Direction.UP ? place : size() - 1 - place, size());
    if (!stretch.contains(first)) {
      return new Stretch(ORDER_FROM, ORDER_FROM);
    }
    return direction == Direction.UP
        ? new Stretch(first, stretch.to)
        : new Stretch(stretch.from, after(first));
  }

  /**
   * Takes the members of a range out, but not all that there are: that is for the key to go. Each costs a step, for it
   * lies in two places.
   *
   * @param count how many there are in the range
   */
  void removeAll(MemberRange range, long count) {
    Stretch stretch = switch (range) {
      case ByRank places -> placed(start(places), count);
      case ByScore scores -> stretch(scores);
      case ByName names -> stretch(names);
    };
    if (count <= ONE_BY_ONE) {
      removeFirst(stretch, count);
      return;
    }
    ends.removedRange(stretch.from, stretch.to);
    ranks.removing(stretch.from, stretch.to, count, size());
    boolean each = count <= FEW;
    long budgetBytes = eagerRemovalBytes();
    try (ElementWalk walk = elements.walk(stretch.from, stretch.to)) {
      while (budgetBytes > 0 && walk.next()) {
        byte[] name = walk.name();
        elements.delete(memberName(memberOf(name)));
        if (each) {
          elements.delete(name);
        }
        budgetBytes -= BulkDelete.effectBytes(name);
      }
    }
    if (budgetBytes <= 0) {
      key.cleanup(new Cleanup.StaleMembers(key.keys().nowMs(), 0));
    }
    if (!each || budgetBytes <= 0) {
      elements.deleteRange(stretch.from, stretch.to);
    }
    key.grow(-count);
  }

  private void removeFirst(Stretch stretch, long count) {
    List<byte[]> names = new ArrayList<>();
    run(stretch, Direction.UP, 0, count).each((name, value) -> names.add(name));
    names.forEach(this::removeName);
  }

  private Stretch placed(long start, long count) {
    byte[] from = start == 0 ? ends.from() : ranks.nameAt(start, size());
    return new Stretch(from, start + count == size() ? ends.to() : ranks.nameAt(start + count, size()));
  }

  /** The range's first place, from 0. */
  private long start(ByRank places) {
    return places.start() < 0 ? Math.max(size() + places.start(), 0) : places.start();
  }

  private long length(ByRank places) {
    long stop = places.stop() < 0
        ? Math.max(size() + places.stop(), -1)
        : Math.min(places.stop(), size() - 1);
    return Math.max(stop - start(places) + 1, 0);
  }

  private Stretch stretch(ByScore range) {
    ScoreBound min = range.min();
    ScoreBound max = range.max();
    long from = order(min.score()) + (min.exclusive() ? 1 : 0);
    long to = order(max.score()) + (max.exclusive() ? 0 : 1);
    return clipped(prefix(from), prefix(to));
  }

  private Stretch stretch(ByName range) {
    try (ElementWalk walk = elements.walk(ends.from(), ends.to())) {
      if (!walk.next()) {
        return new Stretch(ORDER_FROM, ORDER_FROM);
      }
      byte[] prefix = Arrays.copyOf(walk.name(), ORDER_BYTES);
      return hasHigherScore(prefix)
          ? clipped(search(range.min(), true), search(range.max(), false))
          : clipped(place(prefix, range.min(), true), place(prefix, range.max(), false));
    }
  }

  private boolean hasHigherScore(byte[] prefix) {
    Stretch higher = clipped(prefix(ByteBuffer.wrap(prefix).getLong(1) + 1), ORDER_TO);
    if (higher.isEmpty()) {
      return false;
    }
    try (ElementWalk walk = elements.walk(higher.from, higher.to)) {
      return walk.next();
    }
  }

  /** Like {@link #place}, where the bound's score is not known: a binary search by rank. */
  private byte[] search(NameBound bound, boolean excludes) {
    if (!(bound instanceof NameBound.At(byte[] member, boolean exclusive))) {
      return place(ORDER_FROM, bound, excludes);
    }
    byte[] least = exclusive == excludes ? after(member) : member;
    byte[] found = ORDER_TO;
    for (long low = 0, high = size(); low < high;) {
      long middle = (low + high) >>> 1;
      byte[] name = ranks.nameAt(middle, size());
      if (Arrays.compareUnsigned(memberOf(name), least) < 0) {
        low = middle + 1;
      } else {
        high = middle;
        found = name;
      }
    }
    return found;
  }

  private Stretch whole() {
    return new Stretch(ends.from(), ends.to());
  }

  /** What lies between two bounds, without what lies before the first member and behind the last. */
  private Stretch clipped(byte[] from, byte[] to) {
    Stretch stretch = new Stretch(ends.clippedFrom(from), ends.clippedTo(to));
    return stretch.isEmpty() ? new Stretch(ORDER_FROM, ORDER_FROM) : stretch;
  }

  /** @param excludes whether a bound that is exclusive lies behind its member, as the lower one does */
  private static byte[] place(byte[] prefix, NameBound bound, boolean excludes) {
    return switch (bound) {
      case NameBound.Least _ -> ORDER_FROM;
      case NameBound.Greatest _ -> ORDER_TO;
      case NameBound.At(byte[] member, boolean exclusive) -> {
        byte[] name = joined(prefix, member);
        yield exclusive == excludes ? after(name) : name;
      }
    };
  }

  static byte[] memberName(byte[] member) {
    return joined(MEMBERS_FROM, MemberHash.name(member));
  }

  private static byte[] prefix(long order) {
    return ByteBuffer.allocate(ORDER_BYTES).put(ORDER).putLong(order).array();
  }

  static byte[] memberOf(byte[] orderName) {
    return Arrays.copyOfRange(orderName, ORDER_BYTES, orderName.length);
  }

  static double scoreOf(byte[] orderName) {
    return scoreOf(ByteBuffer.wrap(orderName).getLong(1));
  }

  private static double scoreOf(long order) {
    return Double.longBitsToDouble(order < 0 ? order ^ Long.MIN_VALUE : ~order);
  }

  /** The least name that is greater than this one. */
  private static byte[] after(byte[] name) {
    return Arrays.copyOf(name, name.length + 1);
  }

  private static byte[] joined(byte[] head, byte[] tail) {
    byte[] whole = Arrays.copyOf(head, head.length + tail.length);
    System.arraycopy(tail, 0, whole, head.length, tail.length);
    return whole;
  }
}
