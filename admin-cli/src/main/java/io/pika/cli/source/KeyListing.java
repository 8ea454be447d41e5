package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.Patience;
import io.pika.cli.transfer.Place;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Lists a shard's keys page by page: with SCAN, or slot by slot through a Codis proxy. */
public final class KeyListing {
  public static final Place.InScan START = new Place.InScan(0, "0");
  /** The sets in which classic Pika indexes its keys by slot and by hash tag. */
  private static final Pattern PIKA_INDEX = Pattern
      .compile("_internal:(slot(key|tag):4migrate|4migrate:slot(key|tag)):");

  /** The names on one page, and where the next page starts. */
  public record Page(List<byte[]> keys, Place.InScan next) {}

  private final Shard shard;
  private final Predicate<byte[]> owned;
  private final boolean mayBePika;

  public KeyListing(Shard shard) {
    this.shard = shard;
    this.owned = shard.ownership();
    // A server that refuses INFO may be a Pika too.
    this.mayBePika = shard.info().isClassicPika() || shard.info().text().isEmpty();
  }

  public boolean isFinished(Place.InScan place) {
    CodisProxy codis = shard.codis();
    return place.part() >= (codis != null && shard.isCodisProxy() ? codis.servers().size() : 1);
  }

  /** Throws {@link RedisTrouble} if the source refuses. */
  public Page read(RedisConnection connection, Place.InScan place, int count) throws IOException {
    RedisReply reply = shard.isCodisProxy()
        ? connection.call("SLOTSSCAN", Long.toString(place.part()), place.cursor(), "COUNT",
            Integer.toString(count))
        : connection.call("SCAN", place.cursor(), "COUNT", Integer.toString(count));
    if (reply.isError()) {
      throw new RedisTrouble(Patience.isPassing(reply.text()) || reply.text().startsWith("THROTTLED")
          ? reply.text()
          : "the source refuses to list its keys: " + reply.text());
    }
    String cursor = reply.items().get(0).text();
    return new Page(names(reply), new Place.InScan(place.part() + (cursor.equals("0") ? 1 : 0), cursor));
  }

  /** The names in a reply of the form: cursor, names. */
  public static List<byte[]> names(RedisReply page) throws RedisTrouble {
    List<byte[]> names = new ArrayList<>();
    for (RedisReply name : page.items().get(1).items()) {
      names.add(name.bytes());
    }
    return names;
  }

  /** Whether the key is one that the shard's clients use. */
  public boolean isData(byte[] key) {
    return !isInternal(key) && isOwned(key);
  }

  /** Whether the key is the server's own bookkeeping. */
  boolean isInternal(byte[] key) {
    return mayBePika && PIKA_INDEX.matcher(new String(key, StandardCharsets.ISO_8859_1)).lookingAt();
  }

  /** False for a key that was left behind in a slot of another shard, where no client sees it. */
  public boolean isOwned(byte[] key) {
    return owned.test(key);
  }
}
