package io.pika.testkit.differential;

import static io.pika.testkit.differential.Grammar.rule;
import static io.pika.testkit.differential.Piece.all;
import static io.pika.testkit.differential.Piece.oneOf;
import static io.pika.testkit.differential.Piece.text;
import static io.pika.testkit.differential.Piece.times;

import java.util.ArrayList;
import java.util.List;

/** Collections that grow and shrink across a limit on their element count and one on their bytes. */
public final class GrowthGrammar {
  private static final Piece NUMBER = oneOf("0", "1", "2", "5", "17", "-1", "-3");
  private static final Piece WHOLE = all(text("0"), text("-1"));

  private final int elements;
  private final Piece name;
  private final Piece value;

  private GrowthGrammar(int elements, int bytes) {
    this.elements = elements;
    this.name = (dice, call) -> text("m" + dice.below(2 * elements)).add(dice, call);
    this.value = oneOf(name, name, (dice, call) -> text("v".repeat(dice.below(bytes))).add(dice, call));
  }

  public static Grammar across(int elements, int bytes) {
    GrowthGrammar each = new GrowthGrammar(elements, bytes);
    return each.hashes().and(each.lists()).and(each.sets()).and(each.sortedSets());
  }

  private Grammar hashes() {
    Piece key = oneOf("h1", "h2");
    return withKeyCommands(key, rule("HSET", 6, key, many(all(name, NUMBER))),
        rule("HSET", 4, key, name, value),
        rule("HINCRBY", 2, key, name, NUMBER), rule("HDEL", 2, key, many(name)), rule("HGETALL", 6, key));
  }

  private Grammar lists() {
    Piece key = oneOf("l1", "l2");
    return withKeyCommands(key, rule("RPUSH", 6, key, many(name)), rule("LPUSH", 2, key, value),
        rule("LSET", 2, key, NUMBER, value),
        rule("LINSERT", 3, key, text("AFTER"), name, value), rule("LREM", 2, key, NUMBER, name),
        rule("LTRIM", 1, key, NUMBER, NUMBER),
        rule("RPOPLPUSH", 2, key, key), rule("LINDEX", 2, key, NUMBER), rule("LRANGE", 6, key, WHOLE));
  }

  private Grammar sets() {
    Piece key = oneOf("s1", "s2");
    return withKeyCommands(key, rule("SADD", 6, key, many(name)), rule("SADD", 3, key, value),
        rule("SREM", 2, key, many(name)),
        rule("SMOVE", 2, key, key, name), rule("SUNIONSTORE", 1, key, key, key),
        rule("SINTERSTORE", 1, key, key, key), rule("SMEMBERS", 6, key));
  }

  private Grammar sortedSets() {
    Piece key = oneOf("z1", "z2");
    return withKeyCommands(key, rule("ZADD", 6, key, many(all(NUMBER, name))),
        rule("ZINCRBY", 4, key, NUMBER, value),
        rule("ZREM", 2, key, many(name)), rule("ZREMRANGEBYRANK", 1, key, NUMBER, NUMBER),
        rule("ZPOPMAX", 1, key),
        rule("ZUNIONSTORE", 1, key, text("2"), key, key), rule("ZRANK", 2, key, name),
        rule("ZRANGE", 6, key, WHOLE, text("WITHSCORES")));
  }

  private Piece many(Piece element) {
    return times(elements / 3, elements, element);
  }

  private Grammar withKeyCommands(Piece key, Grammar.Rule... ofType) {
    List<Grammar.Rule> rules = new ArrayList<>(List.of(ofType));
    rules.addAll(List.of(rule("RENAME", 1, key, key), rule("COPY", 1, key, key, text("REPLACE")),
        rule("DEL", 1, key)));
    return new Grammar(rules, name);
  }
}
