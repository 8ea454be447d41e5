package io.pika.testkit.differential;

import static io.pika.testkit.differential.Grammar.rule;
import static io.pika.testkit.differential.Piece.all;
import static io.pika.testkit.differential.Piece.maybe;
import static io.pika.testkit.differential.Piece.oneOf;
import static io.pika.testkit.differential.Piece.options;
import static io.pika.testkit.differential.Piece.text;
import static io.pika.testkit.differential.Piece.times;
import static io.pika.testkit.differential.Piece.word;

import java.util.List;

/** Commands and options added after Redis 7.0. Expiry times are long past or far ahead, so no reply depends on the clock. */
public final class CurrentGrammars {
  private static final Piece KEY = oneOf("k", "k", "k", "other");
  private static final Piece NAME = oneOf("a", "b", "c", "");
  private static final Piece VALUE = oneOf("1", "27", "text", "");
  private static final Piece SECONDS = oneOf("4000000000", "4000000001", "4100000000", "4200000000", "5");
  private static final Piece MILLIS = oneOf("4000000000000", "4000000000001", "4100000000000", "5");
  private static final Piece EXPIRY = oneOf(all(word("EXAT"), SECONDS), all(word("PXAT"), MILLIS));
  private static final Piece MISTAKE = oneOf("x", "-1", "0", "2", "FIELDS", "IDS");

  private CurrentGrammars() {}

  public static Grammar hashes() {
    Piece fields = all(word("FIELDS"), counted(NAME));
    Piece condition = maybe(50, oneOf("NX", "xx", "GT", "lt"));
    return new Grammar(List.of(
        rule("HSET", 8, KEY, times(1, 4, all(NAME, VALUE))),
        rule("HSETEX", 8, KEY, options(EXPIRY, word("KEEPTTL"), oneOf("FNX", "FXX")), word("FIELDS"),
            counted(all(NAME, VALUE))),
        rule("HEXPIREAT", 5, KEY, SECONDS, condition, fields),
        rule("HPEXPIREAT", 5, KEY, MILLIS, condition, fields),
        rule("HGETEX", 5, KEY, options(EXPIRY, word("PERSIST")), fields),
        rule("HGETDEL", 2, KEY, fields), rule("HPERSIST", 3, KEY, fields),
        rule("HEXPIRETIME", 3, KEY, fields), rule("HPEXPIRETIME", 8, KEY, fields),
        rule("HINCRBY", 2, KEY, NAME, text("3")), rule("HINCRBYFLOAT", 1, KEY, NAME, text("0.5")),
        rule("HSETNX", 1, KEY, NAME, VALUE), rule("HDEL", 2, KEY, NAME),
        rule("HGETALL", 3, KEY), rule("HLEN", 2, KEY), rule("EXISTS", 2, KEY),
        rule("COPY", 2, KEY, KEY, word("REPLACE")), rule("RENAME", 2, KEY, KEY),
        rule("SETNX", 1, text("other"), VALUE), rule("DEL", 1, KEY)), MISTAKE);
  }

  public static Grammar strings() {
    // The first digest is that of "v".
    Piece condition = oneOf(all(oneOf("IFEQ", "ifne"), VALUE), all(oneOf("IFDEQ", "IFDNE"),
        oneOf("f7042be43fb80714", "F7042BE43FB80714", "0000000000000000", "12")));
    return new Grammar(List.of(
        rule("SET", 6, NAME, oneOf(VALUE, text("v")), maybe(70, condition), options(EXPIRY, word("KEEPTTL"))),
        rule("MSETEX", 6, counted(all(NAME, VALUE)), options(EXPIRY, word("KEEPTTL"), oneOf("NX", "XX"))),
        rule("DELEX", 3, NAME, maybe(85, condition)), rule("DIGEST", 1, NAME),
        rule("BITOP", 4, oneOf("DIFF", "diff1", "ANDOR", "ONE"), NAME, times(1, 5, NAME)),
        rule("GET", 6, NAME), rule("PEXPIRETIME", 3, NAME), rule("SADD", 1, text("c"), VALUE)), MISTAKE);
  }

  /** INCREX, around the limits of both kinds of number. */
  public static Grammar boundedIncrements() {
    Piece whole = oneOf("0", "1", "-1", "5", "-7", "10", "9223372036854775807", "-9223372036854775808");
    Piece real = oneOf(whole, oneOf("0.1", "-2.5", "1e3", "1.1e4932", "-1.1e4932", "inf", "-inf"));
    Piece rest = all(options(word("SATURATE"), word("SATURATE")),
        options(EXPIRY, EXPIRY, word("PERSIST"), word("ENX")));
    return new Grammar(List.of(
        rule("INCREX", 10, KEY, maybe(70, all(word("BYINT"), whole)), bounds(whole), rest),
        rule("INCREX", 8, KEY, bounds(real), word("BYFLOAT"), real, rest),
        rule("SET", 4, KEY, real, maybe(40, EXPIRY)), rule("GET", 4, KEY), rule("PEXPIRETIME", 5, KEY),
        rule("DEL", 1, KEY), rule("SADD", 1, text("other"), VALUE)), oneOf("x", "-1", "0", "BYINT", "ENX"));
  }

  private static Piece bounds(Piece number) {
    return options(all(word("LBOUND"), number), all(word("UBOUND"), number));
  }

  /**
   * XNACK and XREADGROUP CLAIM, among all commands that change pending entries. For the streams {@code k} and {@code other} with the group
   * {@code g}. No idle time is short enough for a reply to depend on the clock.
   */
  public static Grammar releasesAndClaims() {
    Piece group = text("g");
    Piece consumer = oneOf("c", "d", "");
    Piece id = oneOf("1-0", "1-1", "1-2", "1-3", "1-4", "1-7");
    Piece idle = oneOf("0", "0", "1000000", "1000000", "9000000000000");
    Piece count = maybe(60, all(word("COUNT"), oneOf("1", "2", "4")));
    Piece retries = all(word("RETRYCOUNT"), oneOf("0", "7", "9223372036854775807"));
    Piece from = oneOf(">", ">", ">", ">", "0");
    Piece streams = all(word("STREAMS"), oneOf(all(KEY, from), all(text("k"), text("other"), from, from)));
    return new Grammar(List.of(
        rule("XNACK", 12, KEY, group, oneOf("SILENT", "fail", "FATAL"), maybe(20, word("FORCE")), word("IDS"),
            counted(id), maybe(30, options(retries, word("FORCE")))),
        rule("XREADGROUP", 14, word("GROUP"), group, consumer, count, maybe(85, all(word("CLAIM"), idle)),
            maybe(15, word("NOACK")), streams),
        rule("XCLAIM", 5, KEY, group, consumer, idle, id,
            options(word("FORCE"), word("JUSTID"), retries, all(word("TIME"), oneOf("0", "50000", "90000")))),
        rule("XAUTOCLAIM", 2, KEY, group, consumer, idle, id, count), rule("XACK", 2, KEY, group, id),
        rule("XADD", 2, KEY, text("1-*"), NAME, VALUE), rule("XDEL", 1, KEY, id),
        rule("XACKDEL", 1, KEY, group, word("IDS"), counted(id)),
        rule("XDELEX", 1, KEY, oneOf("DELREF", "ACKED"), word("IDS"), counted(id)),
        rule("XGROUP", 1, word("SETID"), KEY, group, id),
        rule("XGROUP", 2, word("DELCONSUMER"), KEY, group, consumer),
        rule("COPY", 1, text("k"), text("other"), word("REPLACE")), rule("XPENDING", 2, KEY, group),
        rule("XPENDING", 8, KEY, group, maybe(40, all(word("IDLE"), idle)), text("-"), text("+"), text("100"),
            maybe(20, consumer)),
        rule("XINFO", 2, word("CONSUMERS"), KEY, group), rule("XINFO", 2, word("GROUPS"), KEY)),
        oneOf("x", "-1", "0", "IDS", "CLAIM"));
  }

  public static Grammar valkeyStrings() {
    return new Grammar(List.of(
        rule("SET", 6, NAME, VALUE, maybe(60, all(word("IFEQ"), VALUE)), options(word("GET"), word("XX"))),
        rule("DELIFEQ", 4, NAME, VALUE), rule("GET", 3, NAME), rule("SADD", 1, text("c"), VALUE)), MISTAKE);
  }

  public static Grammar ranks() {
    return new Grammar(List.of(
        rule("ZADD", 3, KEY, oneOf("1", "2.5", "-inf"), NAME),
        rule("ZRANK", 2, KEY, NAME, maybe(80, word("WITHSCORE"))),
        rule("ZREVRANK", 2, KEY, NAME, maybe(80, word("WITHSCORE")))), MISTAKE);
  }

  /** For a stream {@code k} with the groups {@code g} and {@code h}. */
  public static Grammar streams() {
    Piece key = text("k");
    Piece group = oneOf("g", "h");
    Piece id = oneOf("1-0", "1-1", "1-2", "1-3", "1-4", "1-7");
    Piece policy = maybe(85, oneOf("KEEPREF", "delref", "ACKED", "acked"));
    Piece trim = all(oneOf(all(word("MAXLEN"), oneOf("0", "2", "4")), all(word("MINID"), id)), policy);
    return new Grammar(List.of(
        rule("XADD", 3, key, maybe(30, trim), text("1-*"), NAME, VALUE), rule("XTRIM", 3, key, trim),
        rule("XDELEX", 3, key, policy, word("IDS"), counted(id)),
        rule("XACKDEL", 6, key, group, policy, word("IDS"), counted(id)),
        rule("XACK", 5, key, group, times(1, 4, id)), rule("XPENDING", 4, key, group),
        rule("XREAD", 2, word("STREAMS"), KEY, text("+")),
        rule("XRANGE", 3, key, text("-"), text("+")), rule("XLEN", 1, key)), MISTAKE);
  }

  /** What Redis 7.2 and later changed in consumer groups. For a stream {@code k} to which five entries were added. */
  public static Grammar consumerGroups() {
    Piece key = text("k");
    Piece group = oneOf("g", "h");
    Piece consumer = oneOf("c", "d", "e");
    Piece id = oneOf("0", "1-0", "1-1", "1-2", "1-3", "1-4", "1-5", "1-7");
    Piece position = all(oneOf(id, text("$")),
        maybe(30, all(word("ENTRIESREAD"), oneOf("-1", "0", "2", "5"))));
    Piece idle = oneOf("0", "0", "1000000");
    Piece count = maybe(60, all(word("COUNT"), oneOf("1", "2")));
    return new Grammar(List.of(
        rule("XADD", 4, key, text("1-*"), NAME, VALUE), rule("XDEL", 5, key, id),
        rule("XTRIM", 2, key, word("MAXLEN"), oneOf("0", "2", "4")), rule("XSETID", 2, key, id),
        rule("XGROUP", 4, oneOf(word("CREATE"), word("SETID")), key, group, position),
        rule("XGROUP", 3, oneOf(word("CREATECONSUMER"), word("DELCONSUMER")), key, group, consumer),
        rule("XREADGROUP", 10, word("GROUP"), group, consumer, count, maybe(25, word("NOACK")),
            word("STREAMS"),
            key, oneOf(">", ">", ">", "0")),
        rule("XCLAIM", 3, key, group, consumer, idle, id, options(word("FORCE"), word("JUSTID"))),
        rule("XAUTOCLAIM", 2, key, group, consumer, idle, id, count), rule("XACK", 2, key, group, id),
        rule("XINFO", 10, word("GROUPS"), key), rule("XINFO", 6, word("CONSUMERS"), key, group),
        rule("XINFO", 3, word("STREAM"), key, word("FULL"))), MISTAKE);
  }

  private static Piece counted(Piece item) {
    return oneOf(all(text("1"), item), all(text("2"), item, item), all(text("3"), item, item, item));
  }
}
