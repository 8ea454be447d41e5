package io.pika.node.bloom;

import io.pika.node.bloom.BloomHeader.SubFilter;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The handlers of the Bloom filter commands, for the engine's registry. */
public final class BloomHandlers {
  private static final long DEFAULT_CAPACITY = 100;
  private static final double DEFAULT_ERROR = 0.01;
  private static final int DEFAULT_EXPANSION = 2;
  private static final BloomHeader DEFAULT = BloomHeader.create(DEFAULT_CAPACITY, DEFAULT_ERROR,
      DEFAULT_EXPANSION);
  private static final List<String> INFO_OPTIONS = List.of("CAPACITY", "SIZE", "FILTERS", "ITEMS",
      "EXPANSION");

  private BloomHandlers() {}

  public static void forEachCommand(BiConsumer<Command, BiFunction<Args, KeySpace, Reply>> bind) {
    bind.accept(Command.BF_RESERVE, BloomHandlers::reserve);
    bind.accept(Command.BF_ADD, (args, keys) -> add(args.takeBytes(), args, keys, DEFAULT).getFirst());
    bind.accept(Command.BF_MADD, (args, keys) -> Reply.array(add(args.takeBytes(), args, keys, DEFAULT)));
    bind.accept(Command.BF_INSERT, BloomHandlers::insert);
    bind.accept(Command.BF_EXISTS, (args, keys) -> exist(args, keys).getFirst());
    bind.accept(Command.BF_MEXISTS, (args, keys) -> Reply.array(exist(args, keys)));
    bind.accept(Command.BF_CARD, BloomHandlers::count);
    bind.accept(Command.BF_INFO, BloomHandlers::info);
    bind.accept(Command.BF_DEBUG, BloomHandlers::debug);
    bind.accept(Command.BF_SCANDUMP, BloomDumps::scan);
    bind.accept(Command.BF_LOADCHUNK, BloomDumps::load);
  }

  private static Reply reserve(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    double error = takeError(args);
    long capacity = takeCapacity(args);
    int expansion = args.takeIf("NONSCALING")
        ? 0
        : args.takeIf("EXPANSION") ? takeExpansion(args) : DEFAULT_EXPANSION;
    if (args.takeIf(expansion == 0 ? "EXPANSION" : "NONSCALING")) {
      throw new RefusalException("ERR nonscaling filters cannot expand");
    }
    args.expectEnd();
    if (BloomFilter.open(keys, key) != null) {
      throw new RefusalException("ERR item exists");
    }
    BloomFilter.create(keys, key, BloomHeader.create(capacity, error, expansion)).save();
    return Reply.OK;
  }

  private static Reply insert(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    long capacity = DEFAULT_CAPACITY;
    double error = DEFAULT_ERROR;
    int expansion = DEFAULT_EXPANSION;
    boolean scales = true;
    while (!args.takeIf("ITEMS")) {
      switch (args.takeUpper()) {
        case "CAPACITY" -> capacity = takeCapacity(args);
        case "ERROR" -> error = takeError(args);
        case "EXPANSION" -> expansion = takeExpansion(args);
        case "NONSCALING" -> scales = false;
        case "NOCREATE" -> BloomFilter.require(keys, key);
        default -> throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    return Reply.array(add(key, args, keys, BloomHeader.create(capacity, error, scales ? expansion : 0)));
  }

  private static double takeError(Args args) {
    double error = args.takeDouble();
    if (error <= 0 || error >= 1) {
      throw new RefusalException("ERR error rate must be in the range (0, 1)");
    }
    return error;
  }

  private static long takeCapacity(Args args) {
    return args.takeLong(1, BloomHeader.MAX_CAPACITY,
        Reply.error("ERR capacity must be in the range [1, " + BloomHeader.MAX_CAPACITY + "]"));
  }

  private static int takeExpansion(Args args) {
    return (int) args.takeLong(0, BloomHeader.MAX_EXPANSION,
        Reply.error("ERR expansion must be in the range [0, " + BloomHeader.MAX_EXPANSION + "]"));
  }

  private static List<byte[]> takeItems(Args args) {
    List<byte[]> items = new ArrayList<>();
    do {
      items.add(args.takeBytes());
    } while (args.hasNext());
    return items;
  }

  /** A full filter keeps the items so far, and ends the replies with its error. */
  private static List<Reply> add(byte[] key, Args args, KeySpace keys, BloomHeader ifNew) {
    List<byte[]> items = takeItems(args);
    BloomFilter filter = Objects.requireNonNullElseGet(BloomFilter.open(keys, key),
        () -> BloomFilter.create(keys, key, ifNew));
    filter.prefetch(items);
    List<Reply> replies = new ArrayList<>();
    for (byte[] item : items) {
      replies.add(filter.contains(item) ? Reply.FALSE : filter.add(item));
      if (replies.getLast() instanceof Reply.Err) {
        break;
      }
    }
    if (replies.contains(Reply.TRUE)) {
      filter.save();
    }
    return replies;
  }

  private static List<Reply> exist(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    List<byte[]> items = takeItems(args);
    Entry entry = keys.find(key);
    if (entry == null || entry.type() != Entry.BLOOM) {
      return Collections.nCopies(items.size(), Reply.FALSE);
    }
    BloomFilter filter = BloomFilter.require(keys, key);
    filter.prefetch(items);
    return items.stream().<Reply>map(item -> Reply.bool(filter.contains(item))).toList();
  }

  private static Reply count(Args args, KeySpace keys) {
    BloomFilter filter = BloomFilter.open(keys, args.takeBytes());
    return Reply.of(filter == null ? 0 : filter.header().items());
  }

  private static Reply info(Args args, KeySpace keys) {
    BloomHeader header = BloomFilter.require(keys, args.takeBytes()).header();
    List<Reply> all = List.of(Reply.simple("Capacity"),
        Reply.of(header.chain().stream().mapToLong(SubFilter::capacity).sum()),
        Reply.simple("Size"), Reply.of(header.bytes()),
        Reply.simple("Number of filters"), Reply.of(header.chain().size()),
        Reply.simple("Number of items inserted"), Reply.of(header.items()),
        Reply.simple("Expansion rate"), header.scales() ? Reply.of(header.expansion()) : Reply.NIL);
    if (!args.hasNext()) {
      return Reply.map(all);
    }
    int at = 2 * INFO_OPTIONS.indexOf(args.takeUpper());
    args.expectEnd();
    if (at < 0) {
      throw new RefusalException("ERR invalid information value");
    }
    return new Reply.ByProtocol(Reply.array(all.get(at + 1)), Reply.map(all.subList(at, at + 2)));
  }

  private static Reply debug(Args args, KeySpace keys) {
    BloomHeader header = BloomFilter.require(keys, args.takeBytes()).header();
    Stream<String> chain = header.chain().stream()
        .map(each -> "bytes:%s bits:%s hashes:%s hashwidth:64 capacity:%s size:%s ratio:%s".formatted(
            each.bytes(), each.bits(),
            each.hashes(), each.capacity(), each.items(), each.error()));
    return Reply.array(Stream.concat(Stream.of("size:" + header.items()), chain).map(Reply::bulk).toList());
  }
}
