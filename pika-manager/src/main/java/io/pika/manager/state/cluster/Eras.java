package io.pika.manager.state.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Which term of a manager has made which versions of the topology. After a restore from an old copy the same numbers are made once more: by this a node
 * that has seen the lost ones is known. See docs/internals/manager.md.
 *
 * @param all oldest first
 */
public record Eras(List<Era> all) {
  public static final Eras NONE = new Eras(List.of());
  private static final int KEPT = 256;

  /**
   * A term that has changed the topology, or given out the id of a table.
   *
   * @param id when it did so first, in ms since 1970; above all before
   * @param afterVersion the topology's until then
   * @param firstTable the next id of a table until then
   */
  public record Era(long id, long afterVersion, int firstTable) {}

  public Eras {
    all = List.copyOf(all);
  }

  /** With one more. */
  public Eras begun(long nowMs, Counters before) {
    List<Era> more = new ArrayList<>(all.subList(Math.max(0, all.size() - KEPT + 1), all.size()));
    more.add(new Era(Math.max(nowMs, all.isEmpty() ? 1 : all.getLast().id() + 1), before.topologyVersion(),
        before.nextTable()));
    return new Eras(more);
  }

  /** The id of the one that has made a version; 0: it is older than all that are kept. */
  public long of(long version) {
    for (Era era : all.reversed()) {
      if (era.afterVersion() < version) {
        return era.id();
      }
    }
    return 0;
  }

  /** Whether somebody has seen a topology that this store does not lead to. @param era 0: not known */
  public boolean haveLost(long era, long version, Counters now) {
    long ours = of(version);
    return version > now.topologyVersion() || era != 0 && ours != 0 && ours != era;
  }

  /** From this id on, tables that somebody knows from a lost era are not those of this store. */
  public int firstLostTable(long era, Counters now) {
    return all.stream().filter(each -> each.id() > era).mapToInt(Era::firstTable).findFirst()
        .orElse(now.nextTable());
  }
}
