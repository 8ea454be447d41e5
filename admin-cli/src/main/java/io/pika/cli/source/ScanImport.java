package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.KeyTaker;
import io.pika.cli.transfer.LiveKeys;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Tally;
import io.pika.cli.transfer.ValueTaker;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.rdb.DamagedException;
import io.pika.proxy.rdb.IgnoredValue;
import io.pika.proxy.rdb.Payload;
import io.pika.proxy.rdb.RdbReader;
import io.pika.proxy.rdb.RdbType.Kind;
import io.pika.proxy.rdb.RdbValue;
import io.pika.proxy.rdb.TooLongException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Imports a server that runs and takes no replicas, key by key: small ones by {@code DUMP}, others and those of servers
 * without it by commands that every Redis and Pika has, page by page. What is written there meanwhile may be missed. Codis
 * proxies know no {@code SCAN}; there each of 1,024 slots is scanned.
 */
final class ScanImport {
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(60);
  private static final byte[] PAGE = ascii("200");
  private static final int CODIS_SLOTS = 1024;
  /** Of what is longer nobody asks for the whole. */
  private static final long ELEMENTS_MAX = 512;
  private static final long STRING_MAX = 64 << 10;
  private static final int DUMP_MAX = 64 << 20;
  private static final double NANOS = 1e9;

  private final ImportOptions options;
  private final RedisAddress source;
  private final long keysPerSecond;
  private final ImportRun run;
  private final ScanExtras extras;
  private final boolean classicPika;
  private boolean dumps = true;
  /** Whether the source tells at which instant a key ends, and not only how long it has left. */
  private boolean tellsInstants;
  private long taken;
  private long began;

  /** @param keysPerSecond no more than that; 0: as many as can be */
  ScanImport(ImportRun run, Shard shard, long keysPerSecond) {
    this.options = run.options();
    this.source = shard.address();
    this.classicPika = shard.info().isClassicPika();
    this.extras = new ScanExtras(shard.info(), run.tally());
    this.keysPerSecond = keysPerSecond;
    this.run = run;
  }

  /** A key, and what it takes to decide how it is read. */
  private record Seen(byte[] name, Kind kind, long expireAtMs) {}

  void transfer() throws IOException, ImportTrouble {
    if (options.choice().database().isEmpty()) {
      throw new ImportTrouble("a scan reads one database at a time; give --db N");
    }
    try (SourceClient client = new SourceClient(
        source.withDatabase(options.choice().database().getAsLong() == 0
            ? null
            : Long.toString(options.choice().database().getAsLong())),
        MAX_OUTAGE)) {
      Place.InScan place = run.start() instanceof Place.InScan found ? found : new Place.InScan(0, "0");
      began = System.nanoTime();
      KeyTaker taker = run.keys();
      extras.countOtherDatabases(options.choice());
      boolean codis = client.ask(connection -> {
        extras.copyFunctions(connection, taker);
        RedisReply probe = connection.call("PEXPIRETIME", "0");
        tellsInstants = !probe.isError() || probe.text().startsWith("MOVED");
        return connection.call("SCAN", "0", "COUNT", "1").isError();
      });
      do {
        Place.InScan from = place;
        String cursor = client
            .ask(connection -> copyPage(connection, page(connection, from, codis).items(), taker, from));
        place = cursor.equals("0") && codis
            ? new Place.InScan(place.part() + 1, "0")
            : new Place.InScan(place.part(), cursor);
        taker.reached(place);
      } while (codis ? place.part() < CODIS_SLOTS : !place.cursor().equals("0"));
      taker.end(place);
      run.compare();
    }
  }

  /** Returns the next cursor. */
  private String copyPage(RedisConnection connection, List<RedisReply> page, KeyTaker taker,
      Place.InScan place) throws IOException {
    try {
      copy(connection, page.get(1).items(), taker, place);
      return page.get(0).text();
    } catch (IOException lost) {
      // The page may be read again; pieces of this attempt must not arrive among those of the next.
      taker.end(place);
      throw lost;
    }
  }

  private static RedisReply page(RedisConnection connection, Place.InScan place, boolean codis)
      throws IOException {
    RedisReply page = codis
        ? connection.call(ascii("SLOTSSCAN"), ascii(Long.toString(place.part())), ascii(place.cursor()),
            ascii("COUNT"), PAGE)
        : connection.call(ascii("SCAN"), ascii(place.cursor()), ascii("COUNT"), PAGE);
    if (page.isError()) {
      throw new RedisTrouble("the source can be neither replicated nor scanned: " + page.text());
    }
    return page;
  }

  private void copy(RedisConnection connection, List<RedisReply> names, KeyTaker taker, Place.InScan place)
      throws IOException {
    List<Seen> small = new ArrayList<>();
    List<Seen> large = new ArrayList<>();
    look(connection, names, small, large);
    List<Seen> paged = new ArrayList<>(large);
    if (dumps) {
      for (Seen key : small) {
        connection.send(ascii("DUMP"), key.name);
      }
      connection.flush();
      List<RedisReply> replies = new ArrayList<>();
      for (int i = 0; i < small.size(); i++) {
        replies.add(connection.read());
      }
      for (int i = 0; i < small.size(); i++) {
        if (!takeDump(small.get(i), replies.get(i), taker)) {
          paged.add(small.get(i));
        }
        taker.reached(place);
      }
    } else {
      paged.addAll(small);
    }
    LiveKeys keys = classicPika ? LiveKeys.withoutGroups(connection) : new LiveKeys(connection);
    for (Seen key : paged) {
      ValueTaker value = watched(key, taker);
      if (classicPika && key.kind == Kind.STRING) {
        RedisReply string = connection.call(ascii("GET"), key.name);
        if (string instanceof RedisReply.Nil) {
          continue;
        }
        extras.checkPikaString(key.name, string.bytes());
        value.string(string.bytes());
      } else {
        keys.read(key.name, key.kind, value);
      }
      if (key.kind == Kind.HASH) {
        extras.copyFieldExpiry(connection, key.name, value);
      } else if (key.kind == Kind.STREAM) {
        extras.countStreamParts(connection, key.name);
      }
      value.end(null);
      taker.reached(place);
    }
    slowDown(names.size());
  }

  /** Types, times and sizes, in two exchanges for all. */
  private void look(RedisConnection connection, List<RedisReply> names, List<Seen> small, List<Seen> large)
      throws IOException {
    List<byte[]> wanted = new ArrayList<>();
    for (RedisReply name : names) {
      if (options.choice().takesKey(name.bytes())) {
        wanted.add(name.bytes());
        connection.send(ascii("TYPE"), name.bytes());
        connection.send(ascii(tellsInstants ? "PEXPIRETIME" : "PTTL"), name.bytes());
      } else {
        run.tally().unmatched();
      }
    }
    connection.flush();
    List<Seen> seen = new ArrayList<>();
    for (byte[] name : wanted) {
      RedisReply type = connection.read();
      RedisReply expiry = connection.read();
      Kind kind = kind(type.text().toUpperCase(Locale.ROOT));
      if (kind != null) {
        seen.add(new Seen(name, kind, instantMs(expiry)));
      } else if (type.isError()) {
        run.tally().leftOut("keys that the source refuses to read (" + type.text().split(" ")[0] + ")", 1,
            Tally.shown(name));
      } else if (!type.text().equalsIgnoreCase("none")) {
        run.moduleData("keys of type " + type.text(), name);
      }
    }
    for (Seen key : seen) {
      connection.send(ascii(sizeCommand(key.kind)), key.name);
    }
    connection.flush();
    for (Seen key : seen) {
      RedisReply size = connection.read();
      boolean isSmall = !size.isError() && !key.kind.isModule()
          && size.number() <= (key.kind == Kind.STRING ? STRING_MAX : ELEMENTS_MAX);
      (isSmall ? small : large).add(key);
    }
  }

  /** 0: never. */
  private long instantMs(RedisReply expiry) throws RedisTrouble {
    long told = expiry.isError() ? -1 : expiry.number();
    if (told < 0) {
      return 0;
    }
    return tellsInstants ? told : System.currentTimeMillis() + told;
  }

  /** False: it must be read in another way. */
  private boolean takeDump(Seen key, RedisReply reply, KeyTaker taker) throws IOException {
    if (reply instanceof RedisReply.Nil) {
      return true;
    }
    if (reply.isError()) {
      dumps = !ScanExtras.isUnknownCommand(reply) && dumps;
      return false;
    }
    byte[] dump = reply.bytes();
    if (!isReadable(dump)) {
      return false;
    }
    ValueTaker value = watched(key, taker);
    RdbReader in = Payload.read(dump, DUMP_MAX);
    if (run.samples().watches(value) || Payload.isNewer(dump)) {
      RdbValue.read(in.takeType(), in, value);
    }
    run.endValue(value, key.name, dump, in.takeSkipped());
    return true;
  }

  /** False if its version or encoding is unknown, or if it unpacks to too much. */
  private static boolean isReadable(byte[] dump) {
    if (!Payload.isIntact(dump)) {
      return false;
    }
    try {
      RdbReader in = Payload.read(dump, DUMP_MAX);
      RdbValue.read(in.takeType(), in, new IgnoredValue());
      return true;
    } catch (DamagedException | TooLongException unreadable) {
      return false;
    }
  }

  private ValueTaker watched(Seen key, KeyTaker taker) {
    return run.samples().watch(taker.key(key.name, key.kind, key.expireAtMs), key.name, key.kind,
        key.expireAtMs);
  }

  private void slowDown(int keys) throws InterruptedIOException {
    taken += keys;
    if (keysPerSecond == 0) {
      return;
    }
    double dueSeconds = taken / (double) keysPerSecond;
    double seconds = (System.nanoTime() - began) / NANOS;
    try {
      if (dueSeconds > seconds) {
        Thread.sleep(Duration.ofNanos((long) ((dueSeconds - seconds) * NANOS)));
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private static String sizeCommand(Kind kind) {
    return switch (kind) {
      case STRING -> "STRLEN";
      case LIST -> "LLEN";
      case SET -> "SCARD";
      case HASH -> "HLEN";
      case ZSET -> "ZCARD";
      case STREAM -> "XLEN";
      case JSON, BLOOM -> Command.EXISTS.redisName();
    };
  }

  private static @Nullable Kind kind(String type) {
    // Classic Pika calls a stream "streams".
    return type.equals("STREAMS") ? Kind.STREAM : Kind.named(type);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
