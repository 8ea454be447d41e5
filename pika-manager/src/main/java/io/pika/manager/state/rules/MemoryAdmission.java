package io.pika.manager.state.rules;

import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Footprint;
import io.pika.manager.state.MemoryBudget;
import io.pika.manager.state.MetadataUse;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;

/**
 * Refuses a decision that would grow the metadata beyond the {@link MemoryBudget}, or beyond its owner's share of it. The owner is a
 * tenant, or one table of the default tenant. A decision that does not grow the metadata always passes.
 */
public final class MemoryAdmission {
  public static final String CODE = "metadata_budget_exceeded";

  private MemoryAdmission() {}

  /** Operators' tokens and accounts always pass, so that an operator can always get in. */
  static Decision ofTenant(StateView state, String tenant, Decision decision) {
    return tenant.equals(Tenant.DEFAULT.name())
        ? decision
        : withinShare(state, "tenant " + tenant, state.use().ofTenant(tenant).heapBytes(), decision);
  }

  /** The table need not exist yet. A recovery brings back what a tenant had, so only the total applies to it. */
  static Decision ofTable(StateView state, TableRecord table, Decision decision) {
    Lineage lineage = table.details().lineage();
    if (lineage != null && lineage.kind() == Lineage.Kind.RECOVERY && table.state() == TableState.CREATING) {
      return withinTotal(state, decision);
    }
    if (TenantNames.isQualified(table.name())) {
      return ofTenant(state, TenantNames.tenantOf(table.name()), decision);
    }
    long owned = Footprint.of(state.table(table.id())) + state.use().attachedTo(table.id()).heapBytes();
    return withinShare(state, "table " + table.name(), owned, decision);
  }

  static Decision withinTotal(StateView state, Decision decision) {
    long growth = growth(state, decision);
    MemoryBudget budget = state.budget();
    return growth <= 0 || state.use().total().heapBytes() + growth <= budget.limitBytes()
        ? decision
        : rejected(budget, "the cluster's metadata budget of " + budget.limitBytes() + " bytes is used up");
  }

  private static Decision withinShare(StateView state, String owner, long ownedBytes, Decision decision) {
    long growth = growth(state, decision);
    MemoryBudget budget = state.budget();
    long share = budget.shareBytes(state.use().total().heapBytes() + growth);
    if (growth <= 0 || ownedBytes + growth <= share) {
      return decision;
    }
    String cause = share == budget.tenantBytes() ? "" : ", which is nearly used up,";
    return rejected(budget, owner + " would need " + (ownedBytes + growth)
        + " bytes, but its share of the cluster's metadata budget" + cause + " is " + share + " bytes");
  }

  private static long growth(StateView state, Decision decision) {
    MetadataUse added = new MetadataUse(null);
    if (decision instanceof Decision.Accepted accepted) {
      accepted.changes().forEach(change -> added.count(state, change));
    }
    return added.total().heapBytes();
  }

  /** Redis clients see no hint, so the message has the remedy that is theirs. */
  private static Decision rejected(MemoryBudget budget, String why) {
    return new Decision.Rejected(Refusal.conflict(CODE,
        why + "; delete tables, users, functions or tokens, or ask the operator for a larger budget",
        budget.remedy()));
  }
}
