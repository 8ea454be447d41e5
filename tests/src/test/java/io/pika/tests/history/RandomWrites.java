package io.pika.tests.history;

import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes of every type, small and large. In a command, # stands for one of three digits, and % for the numbers 0 to 99. */
record RandomWrites(Random random) {
  /** Each makes a value that is too large for its entry, and the others then change only its elements. */
  static final List<String> IN_PLACE = List
      .of("""
          HSET h# %|HSET h# 0 x#|HINCRBY h# 2 7|HPEXPIRE h# 900#000 FIELDS 3 0 2 4|HPEXPIRE h# 800#000 FIELDS 1 4|HPEXPIRE h# 850#000 FIELDS 1 2|HPERSIST h# FIELDS 1 2|\
          RPUSH l# %|LSET l# # x#|LMOVE l# l# LEFT RIGHT|ZADD z# %|ZINCRBY z# 0.5 1|ZADD z# XX -#.25 3|SADD s# %|\
          SETRANGE p# 300000 x|SETRANGE p# 1# x#|SETBIT p# 9# 1|PFADD hll# %|PFADD hll# x#|BF.RESERVE b# 0.001 9000|BF.ADD b# #|\
          XADD x# * %|XGROUP CREATE x# g 0|XGROUP CREATECONSUMER x# g c#|XREADGROUP GROUP g c# STREAMS x# >|XAUTOCLAIM x# g d# 0 0|XGROUP SETID x# g 0|\
          XGROUP DELCONSUMER x# g d#"""
          .split("\\|", -1));
  private static final List<String> OTHERS = List
      .of("""
          SET k# #|SET k# # PX 1#|SETEX k# 900# v|INCR k#|APPEND k# #|MSET k# a k# b|GETDEL k#|PERSIST k#|HSET h# # #|HDEL h# #|HPEXPIRE h# 1# FIELDS 1 #|\
          LPUSH l# # #|RPOP l#|LTRIM l# 1 4|LREM l# 0 #|LINSERT l# AFTER # x|SADD s# # #|SPOP s#|SMOVE s# s# #|SUNIONSTORE s# s# s#|ZADD z# -#.5 # # #|ZPOPMIN z#|\
          ZREMRANGEBYRANK z# 2 -1|JSON.SET j# $ {"n":#}|JSON.NUMINCRBY j# $.n 1|XTRIM x# MAXLEN 1|RENAME h# h#|RENAME z# other|COPY l# l# REPLACE|\
          DEL h# l# s#|UNLINK z# p# x# b#|PEXPIRE l# 1#|EXPIRE z# 900#|EVAL redis.call('HSET',KEYS[1],0,'y#');redis.call('LSET','l#',0,'y#') 1 h#"""
          .split("\\|", -1));
  private static final String MANY = IntStream.range(0, 100).mapToObj(Integer::toString)
      .collect(Collectors.joining(" "));

  static String fill(String command, IntSupplier digits) {
    return Pattern.compile("#").matcher(command).replaceAll(_ -> Integer.toString(digits.getAsInt()))
        .replace("%", MANY);
  }

  /** Errors are part of the load: of a wrong type, or of a crash. */
  void write(RespConnection client, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      if (random.nextInt(5) == 0) {
        for (String command : List.of("MULTI", next(), next(), next(),
            random.nextInt(8) == 0 ? "DISCARD" : "EXEC")) {
          Contents.call(client, command);
        }
      } else {
        Contents.call(client, random.nextInt(300) == 0 ? "FLUSHDB" : next());
      }
    }
  }

  private String next() {
    List<String> commands = random.nextInt(3) == 0 ? IN_PLACE : OTHERS;
    return fill(commands.get(random.nextInt(commands.size())), () -> random.nextInt(3));
  }
}
