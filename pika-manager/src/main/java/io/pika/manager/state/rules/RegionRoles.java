package io.pika.manager.state.rules;

import io.pika.core.model.RegionRole;
import io.pika.core.model.RegionRole.Kind;
import io.pika.core.model.Tenant;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides the changes of a cluster's {@link RegionRole}. */
public final class RegionRoles {
  /** In a job that copies a primary's table to its standby: the WAL offset that the copy must reach. */
  public static final String FOLLOWS = "follows";

  private RegionRoles() {}

  static Decision set(StateView state, RegionRole wanted) {
    RegionRole now = state.config().role();
    if (now.kind() == wanted.kind() && now.source().equals(wanted.source())) {
      return new Decision.Accepted(List.of(), 0);
    }
    Refusal refusal = IdentityChanges.levelRefusal(state, "standby regions");
    refusal = refusal == null ? refusal(state, now, wanted) : refusal;
    return refusal == null
        ? new Decision.Accepted(List.of(new Change.ConfigPut(state.config().with(wanted))), 0)
        : new Decision.Rejected(refusal);
  }

  private static @Nullable Refusal refusal(StateView state, RegionRole now, RegionRole wanted) {
    return switch (wanted.kind()) {
      case NONE, PRIMARY -> now.kind() == Kind.STANDBY ? wrongRole(now, "promote it first") : null;
      case FENCED -> now.kind() == Kind.PRIMARY
          ? null
          : wrongRole(now, "only a primary can be fenced; see ./pika standby enable");
      case PROMOTED -> now.kind() == Kind.STANDBY ? null : wrongRole(now, "only a standby can be promoted");
      case STANDBY -> followRefusal(state, now, wanted.source());
    };
  }

  /** A standby replaces tables and tenants by name, so it must have none of its own. */
  private static @Nullable Refusal followRefusal(StateView state, RegionRole now, String source) {
    if (!source.matches("[\\w-]{1,64}") || source.equals(state.cluster().clusterId())) {
      return Refusal.invalid("invalid_field", "the source must be the id of another cluster",
          "./pika standby status on the primary shows it");
    }
    if (now.kind() != Kind.NONE && now.kind() != Kind.STANDBY) {
      return wrongRole(now, "start a new cluster for the standby");
    }
    return state.counters().nextTenant() > Tenant.DEFAULT_ID + 1
        || !state.serverless().countByPhase().isEmpty()
            ? Refusal.conflict("cluster_not_empty",
                "a cluster that has had tenants, or has serverless tables, cannot become a standby",
                "start a new cluster")
            : null;
  }

  private static Refusal wrongRole(RegionRole now, String hint) {
    return Refusal.conflict("wrong_region_role", "this cluster's role is " + now.kind().word(), hint);
  }

  /** Whether a job would bring the primary's data to a cluster that has taken over, and may have newer writes. */
  static boolean isOvertaken(StateView state, Map<String, String> values) {
    return values.containsKey(FOLLOWS) && state.config().role().kind() != Kind.STANDBY;
  }
}
