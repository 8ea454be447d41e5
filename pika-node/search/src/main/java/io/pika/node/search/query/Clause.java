package io.pika.node.search.query;

import io.pika.node.geo.GeoPoint;
import io.pika.node.search.schema.Field;
import java.util.List;

/** A node of a parsed query. */
public sealed interface Clause {
  Clause ALL = new And(List.of(), Proximity.ANY);
  /** Also what a stop word parses to. */
  Clause NONE = new Or(List.of());

  /** How close the words of an intersection must be. The slop is the number of other words between them. */
  record Proximity(int slop, boolean inOrder) {
    public static final Proximity ANY = new Proximity(Integer.MAX_VALUE, false);
    static final Proximity PHRASE = new Proximity(0, true);
  }

  /** An intersection. */
  record And(List<Clause> parts, Proximity proximity) implements Clause {}

  /** A union. */
  record Or(List<Clause> parts) implements Clause {}

  /** A complement. */
  record Not(Clause inner) implements Clause {}

  /** Matches everything, and adds to the score where its clause matches. */
  record Maybe(Clause inner) implements Clause {}

  /** Multiplies a score. */
  record Weighted(Clause inner, double weight) implements Clause {}

  /** A word in any of some fields. It is numbered within its query, for the statistics of scoring. */
  record Text(int number, List<Field> fields, Term term) implements Clause {}

  /** One tag. */
  record Tag(Field field, Term term) implements Clause {}

  /** Both bounds are inclusive. */
  record Range(Field field, double min, double max) implements Clause {}

  /** Points within a circle. */
  record Near(Field field, GeoPoint center, double meters) implements Clause {}

  /** Documents without the field. */
  record Missing(Field field) implements Clause {}

  /** Vectors within a distance; the number is its position in {@link Query#ranges}. */
  record WithinRange(int number, Field field) implements Clause {}
}
