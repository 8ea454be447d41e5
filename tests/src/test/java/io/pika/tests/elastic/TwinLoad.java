package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends the same random writes of every type to a table and to a twin that is left alone, and requires equal replies. */
final class TwinLoad implements AutoCloseable {
  /** # is one of four digits, @ a number below 300, and % the numbers below 200, which make a collection too large for its entry. */
  private static final List<String> WRITES = List
      .of("""
          SET k# @|SET k# @ PXAT 41024448@000|INCR k#|APPEND k# x|GETDEL k#|MSET k# a k# b m# c|DEL m# k#|\
          HSET h# %|HSET h# @ x@|HINCRBY h# n 7|HDEL h# @|HPEXPIREAT h# 4102444800@ FIELDS 2 # 1#|HPERSIST h# FIELDS 1 #|HSET small# # @|\
          RPUSH l# %|LPUSH l# @|RPOP l#|LSET l# # x@|LTRIM l# # -3|LREM l# 1 @|LINSERT l# AFTER @ y|LMOVE l# l# LEFT RIGHT|\
          SADD s# %|SADD s# x@|SREM s# @|SMOVE s# s# @|ZADD z# %|ZADD z# @ m@|ZINCRBY z# 0.5 1|ZPOPMIN z#|ZREMRANGEBYRANK z# 3 9|\
          XADD x# 1-* f @|XTRIM x# MAXLEN 2#|XGROUP CREATE x# g 0|XACK x# g 1-#|SETRANGE p# 100@ x|SETBIT p# @ 1|PFADD hll# @|BF.ADD b# @|\
          JSON.SET j# $ {"n":@}|JSON.NUMINCRBY j# $.n 1|HSET doc:@ title word# price @|DEL doc:@|\
          RENAME h# h#|RENAME z# z#|COPY l# l# REPLACE|PEXPIREAT s# 4102444800@|PERSIST s#|UNLINK s# x#|\
          EVAL redis.call('INCR',KEYS[1]);return(redis.call('LPUSH',KEYS[2],'e')) 2 n# l#"""
          .split("\\|", -1));
  private static final String MANY = IntStream.range(0, 200).mapToObj(Integer::toString)
      .collect(Collectors.joining(" "));
  private static final Pattern BLANK = Pattern.compile("[#@]");

  private final RespConnection table;
  private final RespConnection twin;
  private final Random random;
  private final AtomicLong writes = new AtomicLong();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Future<?> running;

  TwinLoad(RespConnection table, RespConnection twin, Random random) {
    this.table = table;
    this.twin = twin;
    this.random = random;
    running = thread.submit(() -> {
      while (!thread.isShutdown()) {
        write();
      }
      return writes;
    });
  }

  private void write() throws IOException {
    both(BLANK.matcher(WRITES.get(random.nextInt(WRITES.size())))
        .replaceAll(blank -> Integer
            .toString(blank.group().equals("#") ? random.nextInt(4) : random.nextInt(100, 300)))
        .replace("%", MANY));
    writes.incrementAndGet();
  }

  /** Runs commands between two of the random ones, and returns the last reply. */
  synchronized RespValue both(String... commands) throws IOException {
    RespValue reply = RespValue.OK;
    for (String command : commands) {
      for (RespConnection client : List.of(table, twin)) {
        client.send(command.split(" ", -1));
        client.flush();
      }
      reply = table.read();
      assertThat(reply).as("%.60s", command).isEqualTo(twin.read());
    }
    return reply;
  }

  /** Waits for more writes, and throws the first failure. */
  void awaitWrites(int count) throws ExecutionException, InterruptedException {
    long enough = writes.get() + count;
    ServerlessCluster.await("the twins are written", () -> running.isDone() || writes.get() >= enough);
    if (running.isDone()) {
      running.get();
    }
  }

  synchronized void assertEqualContents() throws IOException {
    assertThat(contents(table)).isNotEmpty().isEqualTo(contents(twin));
  }

  private static Map<String, String> contents(RespConnection client) throws IOException {
    Map<String, String> all = new TreeMap<>();
    for (RespValue found : client.call("KEYS", "*").items()) {
      String key = found.text();
      List<String> reads = switch (client.call("TYPE", key).text()) {
        case "hash" -> List.of("HGETALL %s", "HPEXPIRETIME %s FIELDS 8 0 1 2 3 10 11 12 13");
        case "stream" -> List.of("XRANGE %s - +", "XINFO GROUPS %s");
        case "zset" -> List.of("ZRANGE %s 0 -1 WITHSCORES", "ZRANGE %s 40 41");
        default -> List.of("DUMP %s");
      };
      StringBuilder hashes = new StringBuilder(client.call("PEXPIRETIME", key).toString());
      for (String read : reads) {
        hashes.append(' ').append(client.call(read.replace("%s", key).split(" ", -1)).hashCode());
      }
      all.put(key, hashes.toString());
    }
    return all;
  }

  @Override
  public void close() {
    thread.close();
  }
}
