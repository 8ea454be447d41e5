package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.KeyTaker;
import io.pika.cli.transfer.LiveKeys;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Tally;
import io.pika.cli.transfer.ValueTaker;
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

/**
 * Imports a server that runs and takes no replicas, key by key: small ones by {@code DUMP}, others and those of servers
 * without it by commands that every Redis and Pika has, page by page. What is written there meanwhile may be missed.
 */
final class ScanImport {
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(60);
  private static final int PAGE_KEYS = 200;
  /** Of what is longer nobody asks for the whole. */
  private static final long ELEMENTS_MAX = 512;
  private static final long STRING_MAX = 64 << 10;
  private static final int DUMP_MAX = 64 << 20;
  private static final double NANOS = 1e9;

  private final ImportOptions options;
  private final Shard shard;
  private final KeyListing listing;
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
    this.shard = shard;
    this.listing = new KeyListing(shard);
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
    try (SourceClient client = new SourceClient(shard.address(options.choice().database().getAsLong()),
        MAX_OUTAGE)) {
      Place.InScan place = run.start() instanceof Place.InScan found ? found : KeyListing.START;
      // A cursor does not tell how many keys an earlier run has passed.
      if (place.equals(KeyListing.START)) {
        run.meter().expectSteps(shard.info().keys(options.choice().database().getAsLong()).orElse(0));
      }
      began = System.nanoTime();
      KeyTaker taker = run.keys();
      extras.countOtherDatabases(options.choice());
      RedisReply probe = client.ask(connection -> {
        extras.copyFunctions(connection, taker::library);
        return connection.call("PEXPIRETIME", "0");
      });
      tellsInstants = !probe.isError() || probe.text().startsWith("MOVED");
      while (!listing.isFinished(place)) {
        Place.InScan from = place;
        place = client.ask(connection -> copyPage(connection, taker, from));
        taker.reached(place);
      }
      taker.end(place);
      run.compare();
    }
  }

  /** Returns where the next page starts. */
  private Place.InScan copyPage(RedisConnection connection, KeyTaker taker, Place.InScan place)
      throws IOException {
    KeyListing.Page page = listing.read(connection, place, PAGE_KEYS);
    try {
      copy(connection, page.keys(), taker, place);
      run.meter().addSteps(page.keys().size());
      return page.next();
    } catch (IOException lost) {
      // The page may be read again; pieces of this attempt must not arrive among those of the next.
      taker.end(place);
      throw lost;
    }
  }

  private void copy(RedisConnection connection, List<byte[]> names, KeyTaker taker, Place.InScan place)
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
  private void look(RedisConnection connection, List<byte[]> names, List<Seen> small, List<Seen> large)
      throws IOException {
    List<byte[]> wanted = new ArrayList<>();
    for (byte[] name : names) {
      if (listing.isInternal(name)) {
        run.tally().skipped().add("keys of Pika's slot index", 1, "_internal:*");
      } else if (!listing.isOwned(name)) {
        run.tally().skipped().add("keys left behind in another shard's slots", 1, Tally.shown(name));
      } else if (options.choice().takesKey(name)) {
        wanted.add(name);
        connection.send(ascii("TYPE"), name);
        connection.send(ascii(tellsInstants ? "PEXPIRETIME" : "PTTL"), name);
      } else {
        run.tally().unmatched();
      }
    }
    connection.flush();
    List<Seen> seen = new ArrayList<>();
    for (byte[] name : wanted) {
      RedisReply type = connection.read();
      RedisReply expiry = connection.read();
      Kind kind = LiveKeys.kindOf(type.text());
      if (kind != null) {
        if (expiry.isError()) {
          run.tally().leftOut("expiry times that the source refuses to report", 1, Tally.shown(name));
        }
        seen.add(new Seen(name, kind, instantMs(expiry)));
      } else if (type.isError()) {
        run.tally().leftOut("keys that the source refuses to read (" + type.text().split(" ")[0] + ")", 1,
            Tally.shown(name));
      } else if (!type.text().equalsIgnoreCase("none")) {
        run.moduleData("keys of type " + type.text(), name);
      }
    }
    for (Seen key : seen) {
      connection.send(ascii(LiveKeys.sizeCommand(key.kind)), key.name);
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

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
