package io.pika.node.engine.executor;

import io.pika.node.type.set.Sets;
import io.pika.node.type.string.Bitmaps;
import io.pika.node.type.zset.SortedSets;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Which elements of its key's collection a command looks up, as far as its arguments say so. For reading ahead only: a name too many is
 * looked up in vain, and one that is missing later.
 *
 * @param first argument that names an element
 * @param step from there to the next one
 * @param name what the element is named that an argument names
 */
record ElementLookup(int first, int step, UnaryOperator<byte[]> name) {
  /** Of one command; the others wait one by one. */
  private static final int MOST = 16;
  /** To copy a longer name takes longer than to wait for it. */
  private static final int LONGEST = 1 << 10;
  private static final Map<Command, ElementLookup> KNOWN = new EnumMap<>(Command.class);

  static {
    of(new ElementLookup(2, 1, field -> field), Command.HGET, Command.HMGET, Command.HEXISTS, Command.HSTRLEN,
        Command.HDEL);
    of(new ElementLookup(2, 2, field -> field), Command.HSET, Command.HMSET, Command.HSETNX, Command.HINCRBY,
        Command.HINCRBYFLOAT);
    of(new ElementLookup(2, 1, Sets::nameOf), Command.SADD, Command.SREM, Command.SISMEMBER,
        Command.SMISMEMBER);
    of(new ElementLookup(2, 1, SortedSets::nameOf), Command.ZSCORE, Command.ZMSCORE, Command.ZREM,
        Command.ZRANK,
        Command.ZREVRANK);
    of(new ElementLookup(2, 2, Bitmaps::nameOf), Command.GETBIT, Command.SETBIT);
    of(new ElementLookup(3, 2, SortedSets::nameOf), Command.ZADD, Command.ZINCRBY);
  }

  private static void of(ElementLookup lookup, Command... commands) {
    for (Command command : commands) {
      KNOWN.put(command, lookup);
    }
  }

  static List<byte[]> names(Command command, Request request) {
    return names(command, request, MOST);
  }

  static List<byte[]> names(Command command, Request request, int limit) {
    ElementLookup lookup = KNOWN.get(command);
    if (lookup == null || lookup.first >= request.size()) {
      return List.of();
    }
    List<byte[]> arguments = new ArrayList<>(1);
    for (int i = lookup.first; i < request.size() && arguments.size() < limit; i += lookup.step) {
      if (request.argLength(i) <= LONGEST) {
        arguments.add(request.arg(i));
      }
    }
    return new LazyNames(arguments, lookup.name);
  }

  /** A packed collection needs no names, so they are hashed only when they are read. */
  private static final class LazyNames extends AbstractList<byte[]> {
    private final List<byte[]> arguments;
    private final UnaryOperator<byte[]> name;

    LazyNames(List<byte[]> arguments, UnaryOperator<byte[]> name) {
      this.arguments = arguments;
      this.name = name;
    }

    @Override
    public byte[] get(int index) {
      return name.apply(arguments.get(index));
    }

    @Override
    public int size() {
      return arguments.size();
    }
  }
}
