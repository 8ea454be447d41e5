package io.pika.manager.monitoring.status;

import io.pika.core.model.Tenant;
import io.pika.manager.plan.Alert;
import io.pika.manager.plan.Alert.Code;
import io.pika.manager.state.MemoryBudget;
import io.pika.manager.state.MetadataUse;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Warns before the {@link MemoryBudget} refuses anything. */
public final class MetadataAlerts {
  /** Large tenants are refused from 75%. */
  private static final int NEARLY_FULL_PERCENT = 60;
  private static final int FULL_PERCENT = 90;
  private static final int TENANT_PERCENT = 75;

  private MetadataAlerts() {}

  public static List<Alert> of(StateView state) {
    MemoryBudget budget = state.budget();
    List<Alert> alerts = new ArrayList<>();
    state.use().tenants().forEach((name, size) -> {
      long percent = percentOfTenantLimit(budget, size);
      TenantRecord tenant = percent < TENANT_PERCENT ? null : state.tenant(name);
      if (tenant != null && tenant.id() != Tenant.DEFAULT_ID) {
        alerts.add(new Alert(Code.TENANT_METADATA_NEARLY_FULL,
            "tenant " + name + " uses " + percent + "% of its limit for tables, users and functions",
            "delete those that it does not need", 0, Alert.NO_TABLE, tenant.id()));
      }
    });
    alerts.sort(Comparator.comparingInt(Alert::tenant));
    long percent = 100 * state.use().total().heapBytes() / budget.limitBytes();
    if (percent >= NEARLY_FULL_PERCENT) {
      alerts.add(new Alert(percent >= FULL_PERCENT ? Code.METADATA_FULL : Code.METADATA_NEARLY_FULL,
          "tables, users, functions and tokens use " + percent + "% of the metadata budget of "
              + (budget.limitBytes() >> 20) + " MB; from 75%, only small tenants can add more",
          budget.remedy(), 0, Alert.NO_TABLE));
    }
    return alerts;
  }

  private static long percentOfTenantLimit(MemoryBudget budget, MetadataUse.Size size) {
    return Math.max(100 * size.heapBytes() / budget.tenantBytes(),
        100 * size.contentBytes() / MemoryBudget.MAX_TENANT_CONTENT_BYTES);
  }
}
