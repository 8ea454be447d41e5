package io.pika.tests.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The schedule of every side-by-side benchmark. Each side warms up alone, and then the sides alternate. A disturbance that is longer than a
 * round slows all of them, and a shorter one spoils one ratio, which the median ignores.
 */
public final class Turns {
  private Turns() {}

  /** One turn of one side. Rounds count from 1. */
  public interface Measured<S, R> {
    R run(S side, int round) throws IOException, InterruptedException;
  }

  /** One turn that does not count. Returns the figure that shows whether the side is warm. Turns count from 0. */
  public interface WarmUp {
    double run(int turn) throws IOException, InterruptedException;
  }

  /** Runs turns until their figures show that the side is warm, but at most {@code maxTurns}. */
  public static void warmUp(long maxTurns, WarmUp turn, Predicate<List<Double>> isWarm)
      throws IOException, InterruptedException {
    List<Double> figures = new ArrayList<>();
    while (figures.size() < maxTurns && !isWarm.test(figures)) {
      figures.add(turn.run(figures.size()));
    }
  }

  /** For each round, the result of each side. */
  public static <S, R> List<List<R>> alternate(List<S> sides, int rounds, Measured<S, R> turn)
      throws IOException, InterruptedException {
    List<List<R>> results = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      List<R> ofRound = new ArrayList<>();
      for (S side : sides) {
        ofRound.add(turn.run(side, round));
      }
      results.add(ofRound);
    }
    return results;
  }
}
