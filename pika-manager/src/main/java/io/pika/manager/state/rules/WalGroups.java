package io.pika.manager.state.rules;

import io.pika.core.model.WalGroup;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Decides the changes of WAL groups. */
final class WalGroups {
  private WalGroups() {}

  static Decision put(StateView state, WalGroup group) {
    List<WalGroup> groups = new ArrayList<>(state.config().walGroups());
    groups.removeIf(other -> other.id() == group.id());
    groups.add(group);
    groups.sort(Comparator.comparingInt(WalGroup::id));
    return new Decision.Accepted(List.of(new Change.ConfigPut(state.config().withWalGroups(groups))),
        group.id());
  }

  /** A survivor that was being replaced becomes a member again, in place of a lost one. */
  static Decision recover(StateView state, PlacementRequest.RecoverWalGroup request) {
    WalGroup group = request.group();
    if (!state.config().walGroups().contains(group)) {
      return new Decision.Rejected(Refusal.conflict("wal_group_changed",
          "WAL group " + group.id() + " has changed meanwhile", "look at it again"));
    }
    List<Integer> members = new ArrayList<>(group.members());
    if (!members.contains(request.survivor())) {
      members.set(0, request.survivor());
    }
    return put(state, new WalGroup(group.id(), group.founders(), members,
        new WalGroup.Recovery(group.recovery().number() + 1, request.survivor(),
            state.counters().nextTable())));
  }

  static Decision abortActivation(StateView state, PlacementRequest.AbortActivation request) {
    TableRecord table = state.table(request.table());
    return new Decision.Accepted(
        table == null || table.computeNodes().isEmpty() ? List.of() : Activations.abort(state, table, ""),
        request.table());
  }
}
