package io.pika.tests.bench;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command whose options have bounds. */
abstract class MeasuringCommand implements Callable<Integer> {
  final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  MeasuringCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  /** @throws ParameterException with the problem, which shows the command's usage too */
  final void check(boolean right, String problem) {
    if (!right) {
      throw new ParameterException(spec.commandLine(), problem);
    }
  }

  /** Both bounds are inclusive. */
  final void checkRange(String option, int value, int min, int max) {
    check(value >= min && value <= max, option + " must be from " + min + " to " + max);
  }

  final void checkRange(String option, List<Integer> values, int min, int max) {
    values.forEach(value -> checkRange(option, value, min, max));
  }

  final void printMachine() throws IOException {
    Machine.facts().forEach(fact -> surroundings.out().println("- " + fact));
  }
}
