package io.pika.tests.bench.beyond;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one run measures.
 *
 * @param baseline a git revision or a built checkout
 * @param cases empty for the default: all cases on a standalone server, and those of the 1 KB values on a cluster
 * @param jvmOptions for the servers of this build; empty for none
 */
public record Plan(Set<Side> sides, String baseline, Set<Setup> setups, Set<Case> cases, Sizes sizes,
    Times times, String jvmOptions) {
  /**
   * Megabytes of keys and values.
   *
   * @param standalone of the 1 KB values on a standalone server and on Kvrocks
   * @param cluster of the 1 KB values on a cluster
   * @param others of each other data set
   */
  public record Sizes(int standalone, int cluster, int others) {}

  /**
   * How long the steps take.
   *
   * @param maxLoad after which the load of a data set other than the 1 KB values is cut off
   */
  public record Times(Duration warmUp, Duration measured, Duration loadAfterWake, Duration maxLoad) {}

  public Plan {
    sides = Set.copyOf(sides);
    setups = Set.copyOf(setups);
    cases = Set.copyOf(cases);
  }

  List<DataSet> dataSets(Setup setup) {
    return selected(setup).map(each -> each.data).distinct().toList();
  }

  /** The selected cases that follow the load of a data set. */
  List<Case> casesAfterLoad(Setup setup, DataSet data) {
    return selected(setup).filter(each -> each.data == data && each != Case.LOAD).toList();
  }

  private Stream<Case> selected(Setup setup) {
    Stream<Case> all = Stream.of(Case.values());
    return cases.isEmpty()
        ? all.filter(each -> setup == Setup.STANDALONE || each.data == DataSet.STRINGS)
        : all.filter(cases::contains);
  }

  int megabytes(Setup setup, DataSet data) {
    if (data != DataSet.STRINGS) {
      return sizes.others();
    }
    return setup == Setup.CLUSTER ? sizes.cluster() : sizes.standalone();
  }
}
