package io.pika.manager.state.rules;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bounds the views of a tenant. Each table of the default tenant counts as a tenant. */
public final class ViewLimits {
  public static final int MAX_VIEWS = 8;
  public static final Refusal TOO_MANY = Refusal.conflict("too_many_views",
      MAX_VIEWS + " moments of the past are being read already; reuse one of their times, or create a branch",
      "");
  /** With those that are being dropped, which takes long while the object store fails. */
  private static final int MAX_WITH_DROPPING = 64;

  private ViewLimits() {}

  public static List<TableRecord> competing(StateView state, int tenant, int source) {
    return state.tablesOf(tenant).stream()
        .filter(table -> table.isView() && (tenant != Tenant.DEFAULT_ID || sourceOf(table) == source))
        .toList();
  }

  public static int sourceOf(TableRecord view) {
    return requireNonNull(view.details().lineage()).sourceId();
  }

  static @Nullable Refusal refusal(StateView state, int tenant, int source) {
    List<TableRecord> views = competing(state, tenant, source);
    return views.size() >= MAX_WITH_DROPPING
        || views.stream().filter(view -> view.state() != TableState.DROPPING).count() >= MAX_VIEWS
            ? TOO_MANY
            : null;
  }

  /** Counts down, so that views take none of the numbers that the tenant's tables get. */
  static int databaseOf(TableRecord view) {
    return Integer.MAX_VALUE - view.id();
  }
}
