package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.show.Cells;
import io.pika.cli.transfer.LiveKeys;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Tally;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Finds the keys of one source database that the table lacks. For one thread.
 *
 * <p>The source lists its keys, and each is looked up in the table. A scan that missed keys during the import may miss them again, so the
 * listing is checked against the source's key count. Classic Pika's count is only as fresh as its last background scan; there SCANX
 * lists the keys a second time, by name instead of by the cursors that SCAN shares between clients.
 */
final class MissingKeys {
  private static final Duration REPLY = Duration.ofSeconds(60);
  private static final int PAGE_KEYS = 1_000;
  /** A key that is this close to its expiry may be gone from the table already. */
  private static final long TOLERANCE_MS = 5_000;
  private static final List<Kind> SCANX_KINDS = List.of(Kind.STRING, Kind.HASH, Kind.LIST, Kind.SET,
      Kind.ZSET);

  private final ImportOptions options;
  private final Shard shard;
  private final KeyListing listing;
  private final long database;
  private final Tally tally;
  private final Meter meter;
  private final Omissions missing = new Omissions();
  /** Without the names that turned out not to be keys. A scan may repeat keys, so it is an upper bound. */
  private long listed;

  MissingKeys(ImportOptions options, Shard shard, long database, Tally tally, Meter meter) {
    this.options = options;
    this.shard = shard;
    this.listing = new KeyListing(shard);
    this.database = database;
    this.tally = tally;
    this.meter = meter;
  }

  /**
   * Returns the differences.
   *
   * @param keysPerSecond 0: no limit
   */
  List<Omissions.Omission> find(long keysPerSecond) throws IOException, InterruptedException {
    try (SourceClient source = new SourceClient(shard.address(database), REPLY);
        RedisConnection table = RedisConnection.open(options.table(), REPLY)) {
      if (shard.info().isClassicPika()) {
        listByType(source, table, keysPerSecond);
        // SCANX does not list streams.
        if (missing.all().isEmpty()) {
          listAll(source, table, keysPerSecond);
        }
      } else if (!shard.isCodisProxy()
          && source.ask(connection -> connection.call("SCAN", "0", "COUNT", "1")).isError()) {
        tally.note("the source refuses SCAN, so its keys were not all looked up in the table");
      } else {
        listAll(source, table, keysPerSecond);
        compareCount(source);
      }
    }
    return missing.all();
  }

  private void listAll(SourceClient source, RedisConnection table, long keysPerSecond)
      throws IOException, InterruptedException {
    Place.InScan place = KeyListing.START;
    while (!listing.isFinished(place)) {
      Place.InScan from = place;
      KeyListing.Page page = source.ask(connection -> listing.read(connection, from, PAGE_KEYS));
      List<byte[]> keys = chosen(page.keys());
      confirmAbsent(source, keys, SourceComparison.askEach(table, "TYPE", keys));
      advance(page.keys().size(), keysPerSecond);
      place = page.next();
    }
  }

  private void listByType(SourceClient source, RedisConnection table, long keysPerSecond)
      throws IOException, InterruptedException {
    for (Kind kind : SCANX_KINDS) {
      byte[] next = {};
      do {
        byte[] from = next;
        RedisReply page = source.ask(connection -> connection.call(ascii("SCANX"), ascii(kind.typeName()),
            from, ascii("COUNT"), ascii(Integer.toString(PAGE_KEYS))));
        if (page.isError()) {
          tally.note("the source refuses SCANX, so only a second SCAN looked for missing keys");
          return;
        }
        List<byte[]> names = KeyListing.names(page);
        List<byte[]> keys = chosen(names);
        List<RedisReply> types = SourceComparison.askEach(table, "TYPE", keys);
        confirmAbsent(source, keys, types);
        findOtherTypes(kind, keys, types);
        advance(names.size(), keysPerSecond);
        next = page.items().get(0).bytes();
      } while (next.length > 0);
    }
  }

  private List<byte[]> chosen(List<byte[]> names) {
    return names.stream()
        .filter(key -> listing.isData(key) && options.choice().takesKey(key))
        .toList();
  }

  /** Before version 4, Pika can keep a value of each type under one name. A table has room for one. */
  private void findOtherTypes(Kind kind, List<byte[]> keys, List<RedisReply> tableTypes) {
    for (int i = 0; i < keys.size() && options.verifies(); i++) {
      Kind inTable = Kind.named(tableTypes.get(i).text());
      if (inTable != null && inTable != kind) {
        missing.add("missing values whose name Pika also uses for another type", 1, Tally.shown(keys.get(i)));
      }
    }
  }

  /** Asks the source again about the keys that the table lacks, because they may have expired since they were listed. */
  private void confirmAbsent(SourceClient source, List<byte[]> keys, List<RedisReply> tableTypes)
      throws IOException {
    List<byte[]> absent = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (new String(tableTypes.get(i).bytes(), StandardCharsets.US_ASCII).equals("none")) {
        absent.add(keys.get(i));
      }
    }
    List<RedisReply> types = source.ask(connection -> SourceComparison.askEach(connection, "TYPE", absent));
    List<RedisReply> ttls = source.ask(connection -> SourceComparison.askEach(connection, "PTTL", absent));
    for (int i = 0; i < absent.size(); i++) {
      if (types.get(i).text().equals("none")) {
        listed--;
      } else if (!isSkippedModule(types.get(i)) && !isExpiring(ttls.get(i))) {
        missing.add("missing keys", 1, Tally.shown(absent.get(i)));
      }
    }
  }

  /** The import has reported these already. */
  private boolean isSkippedModule(RedisReply type) {
    Kind kind = LiveKeys.kindOf(type.text());
    return !type.isError() && (kind == null || (kind.isModule() && options.skipModules()));
  }

  private static boolean isExpiring(RedisReply ttl) {
    return ttl instanceof RedisReply.Int(long leftMs) && leftMs != -1 && leftMs <= TOLERANCE_MS;
  }

  /** A replica or a paused master counts expired keys that it does not list. */
  private void compareCount(SourceClient source) throws IOException {
    CodisProxy codis = shard.isCodisProxy() ? shard.codis() : null;
    ServerInfo info = source
        .ask(connection -> codis == null
            ? ServerInfo.read(connection)
            : ServerInfo.join(codis.infos(connection)));
    OptionalLong keys = codis == null
        && source.ask(connection -> connection.call("DBSIZE")) instanceof RedisReply.Int(long size)
            ? OptionalLong.of(size)
            : info.keys(database);
    if (keys.isEmpty()) {
      tally.note("the source does not report its key count, so keys that its scan omits are not noticed");
      return;
    }
    long unlisted = keys.getAsLong() - listed;
    if (unlisted > info.expiringKeys(database)) {
      missing.add("keys that the source counts but does not list", unlisted, shard.address().toString());
    } else if (unlisted > 0) {
      tally.note("the source counts " + Cells.count(unlisted, "keys")
          + " more than it lists, probably expired ones that it has not deleted yet");
    }
  }

  private void advance(int keys, long keysPerSecond) throws InterruptedException {
    listed += keys;
    meter.addExpiryChecks(keys);
    Thread.sleep(keysPerSecond == 0 ? 0 : 1000L * keys / keysPerSecond);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
