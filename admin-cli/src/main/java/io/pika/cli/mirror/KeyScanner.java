package io.pika.cli.mirror;

import static io.pika.cli.mirror.Words.ascii;
import static io.pika.cli.mirror.Words.command;

import io.pika.cli.mirror.Backlog.Job;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.source.KeyListing;
import io.pika.cli.source.ServerInfo;
import io.pika.cli.transfer.KeyFeed;
import io.pika.cli.transfer.LiveKeys;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Tally;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Lists the keys of both sides for the workers. For one thread. */
final class KeyScanner implements AutoCloseable {
  private static final int PAGE_KEYS = 1_000;
  private static final List<Kind> SCANX_KINDS = List.of(Kind.STRING, Kind.HASH, Kind.LIST, Kind.SET,
      Kind.ZSET);

  @FunctionalInterface
  private interface PageTaker {
    void take(List<byte[]> keys) throws IOException, InterruptedException;
  }

  private final MirrorPlan plan;
  private final Backlog backlog;
  private final Findings findings;
  private final Links links;
  private final Random random = new Random();
  private final List<byte[]> sample = new ArrayList<>();
  private final AtomicLong listed = new AtomicLong();
  private Omissions extraKeys = new Omissions();

  KeyScanner(MirrorPlan plan, Backlog backlog, Findings findings) {
    this.plan = plan;
    this.backlog = backlog;
    this.findings = findings;
    this.links = new Links(backlog);
  }

  /** Copies every key of the source. */
  void load() throws IOException, InterruptedException {
    listed.set(0);
    for (Server server : plan.source().servers()) {
      list(server, names -> backlog.addPage(Job.LOAD, counted(taken(server, names))));
    }
    backlog.awaitPages();
  }

  /** Compares a share of the source's keys, looks for keys that only the target has, and repairs both. */
  void compare(double share) throws IOException, InterruptedException {
    listed.set(0);
    sample.clear();
    extraKeys = new Omissions();
    for (Server server : plan.source().servers()) {
      list(server, names -> backlog.addPage(Job.CHECK,
          counted(taken(server, names)).stream().filter(_ -> random.nextDouble() < share).toList()));
      if (server.dialect() == Dialect.PIKA) {
        listByType(server);
      }
    }
    for (Server server : plan.target().servers()) {
      list(server, names -> findExtraKeys(server, names));
    }
    backlog.awaitPages();
  }

  /** Compares a uniform sample of the keys of the last scan. */
  void compareSample() throws IOException, InterruptedException {
    backlog.addPage(Job.CHECK, sample);
    backlog.awaitPages();
  }

  /** The source's keys in the current or last scan. Thread-safe. */
  long listedKeys() {
    return listed.get();
  }

  /** The keys that the last scan found only in the target, and kept. */
  List<Omissions.Omission> extraKeys() {
    return extraKeys.all();
  }

  /** False if both sides count exactly, and expiry cannot explain the difference between their counts. */
  boolean countsAgree() throws IOException, InterruptedException {
    long difference = 0;
    long expiring = 0;
    for (Keyspace side : List.of(plan.source(), plan.target())) {
      difference = -difference;
      for (Server server : side.servers()) {
        RedisReply size = links.retrying(() -> links.to(server).call("DBSIZE"));
        if (!server.dialect().isRedisLike() || plan.options().choice().match() != null || size.isError()) {
          return true;
        }
        difference += size.number();
        expiring += links.retrying(() -> ServerInfo.read(links.to(server))).expiringKeys(side.database());
      }
    }
    return Math.abs(difference) <= expiring;
  }

  private List<byte[]> taken(Server server, List<byte[]> names) {
    return names.stream().filter(key -> plan.takes(server, key)).toList();
  }

  /** Counts the keys, and samples them by Vitter's algorithm R. */
  private List<byte[]> counted(List<byte[]> keys) {
    int size = plan.options().sampleKeys();
    for (byte[] key : keys) {
      long seen = listed.incrementAndGet();
      long place = random.nextLong(seen);
      if (sample.size() < size) {
        sample.add(key);
      } else if (place < size) {
        sample.set((int) place, key);
      }
    }
    return keys;
  }

  private void list(Server server, PageTaker taker) throws IOException, InterruptedException {
    KeyListing listing = server.listing();
    for (Place.InScan place = KeyListing.START; !listing.isFinished(place);) {
      Place.InScan from = place;
      KeyListing.Page page = links.retrying(() -> listing.read(links.to(server), from, PAGE_KEYS));
      taker.take(page.keys());
      throttle(page.keys().size());
      place = page.next();
    }
  }

  private void throttle(int keys) throws InterruptedException {
    long keysPerSecond = plan.options().keysPerSecond();
    if (keysPerSecond > 0) {
      Thread.sleep(1000L * keys / keysPerSecond);
    }
  }

  /** Temporary names are left by a killed run, unless a worker is using them. */
  private void findExtraKeys(Server server, List<byte[]> names) throws IOException, InterruptedException {
    List<byte[]> candidates = names.stream().filter(key -> KeyFeed.Staging.isTemporary(key)
        ? !findings.staged().contains(Bytes.of(key))
        : plan.takes(server, key)).toList();
    List<byte[]> extra = new ArrayList<>();
    for (byte[] key : absentFrom(plan.source(), candidates)) {
      if (plan.keepsExtraKeys() && !KeyFeed.Staging.isTemporary(key)) {
        extraKeys.add("keys that the source does not have", 1, Tally.shown(key));
      } else {
        extra.add(key);
      }
    }
    backlog.addPage(Job.CHECK, extra);
  }

  private List<byte[]> absentFrom(Keyspace side, List<byte[]> keys) throws IOException, InterruptedException {
    List<byte[]> absent = new ArrayList<>();
    for (Map.Entry<Server, List<byte[]>> group : keys.stream().collect(Collectors.groupingBy(side::owner))
        .entrySet()) {
      List<RedisReply> types = types(group.getKey(), group.getValue());
      for (int i = 0; i < types.size(); i++) {
        if (types.get(i).isError() || types.get(i).text().equals("none")) {
          absent.add(group.getValue().get(i));
        }
      }
    }
    return absent;
  }

  private List<RedisReply> types(Server server, List<byte[]> keys) throws IOException, InterruptedException {
    return links.retrying(() -> {
      RedisConnection connection = links.to(server);
      for (byte[] key : keys) {
        connection.send(command("TYPE", key));
      }
      connection.flush();
      List<RedisReply> types = new ArrayList<>();
      while (types.size() < keys.size()) {
        types.add(Links.read(connection));
      }
      return types;
    });
  }

  /** Pika's SCAN shares its cursors between clients and can skip keys. SCANX continues by name, but lists no streams. */
  private void listByType(Server pika) throws IOException, InterruptedException {
    for (Kind kind : SCANX_KINDS) {
      byte[] next = {};
      do {
        byte[] from = next;
        RedisReply page = links
            .retrying(() -> links.to(pika).call(ascii("SCANX"), ascii(kind.typeName()), from,
                ascii("COUNT"), Numbers.format(PAGE_KEYS)));
        List<byte[]> keys = taken(pika, KeyListing.names(page));
        backlog.addPage(Job.CHECK, absentFrom(plan.target(), keys));
        findSecondTypes(pika, kind, keys);
        throttle(keys.size());
        next = page.items().getFirst().bytes();
      } while (next.length > 0);
    }
  }

  private void findSecondTypes(Server pika, Kind kind, List<byte[]> keys)
      throws IOException, InterruptedException {
    List<RedisReply> types = types(pika, keys);
    for (int i = 0; i < keys.size(); i++) {
      byte[] key = keys.get(i);
      Kind reported = LiveKeys.kindOf(types.get(i).text());
      // The size shows that the key has not merely changed its type since it was listed.
      if (reported != null && reported != kind
          && links.retrying(() -> links.to(pika)
              .call(command(LiveKeys.sizeCommand(kind), key))) instanceof RedisReply.Int(long size)
          && size > 0) {
        findings.secondType(key);
      }
    }
  }

  @Override
  public void close() {
    links.close();
  }
}
