package io.pika.node.json;

import io.pika.node.json.path.Match;
import io.pika.node.json.path.PathBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The order in which Redis inserts into, pops from and trims several arrays: inner arrays first, then names ascending, then indexes descending.
 * It shows in replies, because a popped value may contain another match, and a legacy path answers for the last change.
 */
final class ChangeOrder {
  private static final int MAX_INDEX_DIGITS = 18;
  /** A step stays in memory, and takes part in the sort. */
  private static final int COST_OF_STEP = 4;
  private static final Comparator<Step> STEPS = Comparator.comparing((Step step) -> step.index() >= 0)
      .thenComparingLong(step -> -step.index()).thenComparing(Step::name);

  /** One level of a location. The index is -1 for a name, unless the name is a number. */
  private record Step(long index, String name) {}

  private record Target(int position, List<Step> location) {}

  private ChangeOrder() {}

  /** The positions of the matches that are arrays. */
  static List<Integer> ofArrays(List<Match> matches, PathBudget budget) {
    return IntStream.range(0, matches.size()).filter(position -> matches.get(position).value().isArray())
        .mapToObj(position -> new Target(position, location(matches.get(position), budget)))
        .sorted(Comparator.comparing(Target::location, ChangeOrder::compare)).map(Target::position).toList();
  }

  private static List<Step> location(Match match, PathBudget budget) {
    List<Step> steps = new ArrayList<>();
    Match child = match;
    for (Match parent = match.parent(); parent != null; parent = parent.parent()) {
      budget.spend(COST_OF_STEP + child.name().length() / 64L);
      steps.add(new Step(parent.value().isArray() ? child.index() : asIndex(child.name()), child.name()));
      child = parent;
    }
    return steps.reversed();
  }

  private static long asIndex(String name) {
    boolean isNumber = !name.isEmpty() && name.length() <= MAX_INDEX_DIGITS
        && name.chars().allMatch(letter -> letter >= '0' && letter <= '9');
    return isNumber ? Long.parseLong(name) : -1;
  }

  private static int compare(List<Step> left, List<Step> right) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      int order = STEPS.compare(left.get(i), right.get(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(right.size(), left.size());
  }
}
