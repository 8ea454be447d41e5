package io.pika.node.storage.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Walks a concurrent set of table ids a bounded part at a time, again and again. One thread at a time. */
final class Rotation {
  private static final int STEP = 128;

  private final Set<Integer> tables;
  private Iterator<Integer> round = Collections.emptyIterator();

  Rotation(Set<Integer> tables) {
    this.tables = tables;
  }

  List<Integer> next() {
    if (!round.hasNext()) {
      round = tables.iterator();
    }
    List<Integer> step = new ArrayList<>();
    while (round.hasNext() && step.size() < STEP) {
      step.add(round.next());
    }
    return step;
  }
}
