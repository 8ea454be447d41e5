package io.pika.proxy.routing;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * PKSCANRANGE, PKRSCANRANGE and SCANX: makes one ordered page of the pages of all leaders. Each of them gives the first
 * keys of its own slots, and the key from which on it may have left some out; up to the first such key nothing is missing.
 */
public final class OrderedPages {
  /** Keys that one page looks at, whatever the client asks for. */
  public static final int LIMIT_MAX = 10_000;
  private static final int LIMIT = 10;

  private final int limit;
  private final Comparator<byte[]> order;

  private record Item(byte[] key, Reply content) {}

  OrderedPages(RangeRouter.Call call) {
    byte[][] command = call.command();
    Command name = Command.find(command[0], 0, command[0].length);
    this.limit = limit(command, name == Command.SCANX ? 3 : 4);
    this.order = name == Command.PKRSCANRANGE
        ? (one, other) -> Arrays.compareUnsigned(other, one)
        : Arrays::compareUnsigned;
  }

  /** Only a sound one: what is not, the leaders refuse. */
  private static int limit(byte[][] command, int from) {
    int limit = LIMIT;
    for (int i = from; i + 1 < command.length; i += 2) {
      String option = new String(command[i], StandardCharsets.ISO_8859_1);
      boolean isLimit = option.equalsIgnoreCase("LIMIT") || option.equalsIgnoreCase("COUNT");
      if (isLimit && Numbers.isLong(command[i + 1])) {
        limit = (int) Math.clamp(Numbers.parseLong(command[i + 1]), 1, LIMIT_MAX);
      }
    }
    return limit;
  }

  /** The key at which the next page begins, empty at the end, and what there is up to it. Takes over the parts. */
  Reply merged(List<Reply> parts) {
    Reply combined = combined(parts, Long.MAX_VALUE);
    if (!(combined instanceof Reply.Array(List<Reply> page))) {
      return combined;
    }
    List<Reply> found = new ArrayList<>();
    for (int i = 1; i < page.size(); i += 2) {
      if (!page.get(i + 1).equals(Reply.NIL)) {
        found.add(page.get(i));
      }
      if (page.get(i + 1) instanceof Reply.Bulk value) {
        found.add(value);
      }
    }
    return Reply.array(page.getFirst() instanceof Reply.Bulk next ? next : Reply.EMPTY, Reply.array(found));
  }

  /** One page in the leaders' format, or their first error. Only its first item may exceed {@code maxBytes}. Takes over the parts. */
  Reply combined(List<Reply> parts, long maxBytes) {
    Reply error = Merge.firstError(parts, false);
    if (error != null) {
      return error;
    }
    List<Item> items = new ArrayList<>();
    byte[] horizon = null;
    boolean sound = true;
    for (Reply part : parts) {
      if (!(part instanceof Reply.Array(List<Reply> closed))) {
        part.release();
        sound = false;
        continue;
      }
      List<Reply> page = closed.stream().map(ReplyReader::open).toList();
      sound &= page.size() % 2 == 1 && add(page, items);
      if (sound && page.getFirst() instanceof Reply.Bulk(byte[] next)) {
        horizon = horizon == null || order.compare(next, horizon) < 0 ? next : horizon;
      }
    }
    return sound ? page(items, horizon, maxBytes) : ReplyReader.NONSENSE;
  }

  private static boolean add(List<Reply> page, List<Item> items) {
    for (int i = 1; i < page.size(); i += 2) {
      if (!(page.get(i) instanceof Reply.Bulk(byte[] key))) {
        return false;
      }
      items.add(new Item(key, page.get(i + 1)));
    }
    return true;
  }

  private Reply page(List<Item> items, byte @Nullable [] horizon, long maxBytes) {
    items.sort((one, other) -> order.compare(one.key, other.key));
    List<Reply> found = new ArrayList<>();
    byte[] next = horizon;
    int looked = 0;
    long bytes = 0;
    for (Item item : items) {
      boolean beyond = horizon != null && order.compare(item.key, horizon) >= 0;
      bytes += item.key.length + (item.content instanceof Reply.Bulk(byte[] value) ? value.length : 0L);
      if (beyond || looked++ == limit || bytes > maxBytes && !found.isEmpty()) {
        next = beyond ? horizon : item.key;
        break;
      }
      found.add(Reply.bulk(item.key));
      found.add(item.content);
    }
    found.addFirst(Reply.bulkOrNil(next));
    return Reply.array(found);
  }
}
