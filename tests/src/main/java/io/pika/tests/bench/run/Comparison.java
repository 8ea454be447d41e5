package io.pika.tests.bench.run;

import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Runs the cases of a plan on two servers, in {@link Turns}. */
public final class Comparison implements AutoCloseable {
  private static final int WARM_UP_TURNS_LEAST = 6;
  /** As long as turns get faster by this, the compiler is still at work. */
  private static final double FASTER = 1.05;

  private final RunPlan plan;
  private final Contestant ours;
  private final Contestant theirs;

  public Comparison(RunPlan plan, Target ours, Target theirs) throws IOException {
    this.plan = plan;
    this.ours = new Contestant(ours, plan);
    this.theirs = new Contestant(theirs, plan);
  }

  /** Loads the data ahead of {@link #run}, so that the caller can change where it resides. */
  public void fill() throws IOException, InterruptedException {
    for (Case subject : plan.cases()) {
      ours.fill(subject);
      theirs.fill(subject);
    }
  }

  /** Brings every key into the caches, which random requests would do only after many passes. */
  public void visitEveryKey() throws IOException {
    for (Case subject : plan.cases()) {
      ours.visitEveryKey(subject);
      theirs.visitEveryKey(subject);
    }
  }

  /**
   * Reports each case when it is done.
   *
   * @param failed gets the cases in which a server answered with an error, or not at all
   */
  public void run(Consumer<Measurement> measured, BiConsumer<Case, String> failed)
      throws IOException, InterruptedException {
    for (Case subject : plan.cases()) {
      try {
        ours.fill(subject);
        theirs.fill(subject);
        warmUp(subject);
        Measurement full = measure(subject, 0);
        measured.accept(plan.pacing() == RunPlan.Pacing.FULL ? full : measure(subject, half(full)));
      } catch (IOException refused) {
        failed.accept(subject, String.valueOf(refused.getMessage()));
        ours.connectAnew();
        theirs.connectAnew();
      }
    }
  }

  private static double half(Measurement full) {
    return Math.min(full.ours().perSecond(), full.theirs().perSecond()) / 2;
  }

  /** With each pipeline anew: requests that come singly take other ways than those that come together. */
  private void warmUp(Case subject) throws IOException, InterruptedException {
    for (Contestant each : List.of(ours, theirs)) {
      Turns.warmUp(plan.warmUpTurns(), turn -> each.warmUp(subject, -1 - turn),
          rates -> !isGettingFaster(rates));
      each.rest();
    }
  }

  /**
   * Whether the last two turns were faster than the two before. The fastest of all says little: a server may begin with all in
   * memory, and get slower before it gets faster.
   */
  static boolean isGettingFaster(List<Double> rates) {
    int size = rates.size();
    return size < WARM_UP_TURNS_LEAST
        || rates.get(size - 1) + rates.get(size - 2) > FASTER * (rates.get(size - 3) + rates.get(size - 4));
  }

  private Measurement measure(Case subject, double rate) throws IOException, InterruptedException {
    Pace pace = rate == 0 ? Pace.CLOSED : Pace.rate(rate, subject.pipeline());
    // A round that does not count: at another pace, or after a rest, other code runs, in a server and in the load, and is compiled first.
    if (plan.warmUpTurns() > 0) {
      ours.turn(subject, pace, RunPlan.WARM_UP_TURN, 0);
      theirs.turn(subject, pace, RunPlan.WARM_UP_TURN, 0);
    }
    List<List<Turn>> rounds = Turns.alternate(List.of(ours, theirs), plan.rounds(),
        (side, round) -> side.turn(subject, pace, plan.turn(), round));
    return new Measurement(subject, rate, Figures.of(rounds.stream().map(List::getFirst).toList()),
        Figures.of(rounds.stream().map(List::getLast).toList()));
  }

  @Override
  public void close() throws IOException {
    ours.close();
    theirs.close();
  }
}
