package io.pika.manager.state;

import io.pika.core.model.Attachment;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Running totals of what counts against the {@link MemoryBudget}. They can lie on top of other totals, for changes that are not durable
 * yet. Tenants go by name, because a manager loads their records in no helpful order. One writer, many readers.
 */
public final class MetadataUse {
  private final @Nullable MetadataUse base;
  private final Map<String, Size> byTenant = new ConcurrentHashMap<>();
  private final Map<Integer, Size> attachedByTable = new ConcurrentHashMap<>();
  private volatile Size total = Size.ZERO;

  /**
   * An amount of metadata.
   *
   * @param heapBytes see {@link Footprint}
   * @param contentBytes of attachments
   */
  public record Size(long heapBytes, long contentBytes) {
    static final Size ZERO = new Size(0, 0);

    Size plus(Size other) {
      return new Size(heapBytes + other.heapBytes, contentBytes + other.contentBytes);
    }

    Size times(int factor) {
      return new Size(heapBytes * factor, contentBytes * factor);
    }
  }

  public MetadataUse(@Nullable MetadataUse base) {
    this.base = base;
  }

  public Size total() {
    return base == null ? total : total.plus(base.total());
  }

  /** Includes the tables that are being dropped. */
  public Size ofTenant(String name) {
    Size own = byTenant.getOrDefault(name, Size.ZERO);
    return base == null ? own : own.plus(base.ofTenant(name));
  }

  public Size attachedTo(int table) {
    Size own = attachedByTable.getOrDefault(table, Size.ZERO);
    return base == null ? own : own.plus(base.attachedTo(table));
  }

  /** By name, in no order; covers durable changes only. */
  public Map<String, Size> tenants() {
    return base == null ? Collections.unmodifiableMap(byTenant) : base.tenants();
  }

  /** Counts a change that the state does not have yet. */
  public void count(StateView state, Change change) {
    switch (change) {
      case Change.TablePut put -> table(state.table(put.table().id()), put.table());
      case Change.TableGone gone -> table(state.table(gone.id()), null);
      case Change.AttachmentPut put -> attachment(state, put.key(), put.attachment());
      case Change.AttachmentGone gone -> attachment(state, gone.key(), null);
      case Change.TenantPut put -> {
        add(put.tenant().name(), Footprint.of(put.tenant()) - Footprint.of(state.tenant(put.id())));
        if (state.tenant(put.id()) == null) {
          add(byTenant, put.tenant().name(), attachedTo(Tenant.serverScope(put.id())));
        }
      }
      case Change.TenantGone gone -> {
        TenantRecord tenant = state.tenant(gone.id());
        if (tenant != null) {
          add(tenant.name(), -Footprint.of(tenant));
        }
      }
      case Change.TokenPut(TokenRecord token) ->
        add(TenantNames.tenantOf(token.name()), Footprint.of(token) - Footprint.of(state.token(token.id())));
      case Change.TokenGone gone -> {
        TokenRecord token = state.token(gone.id());
        if (token != null) {
          add(TenantNames.tenantOf(token.name()), -Footprint.of(token));
        }
      }
      case Change.AccountPut put -> add(TenantNames.tenantOf(put.account().name()),
          Footprint.of(put.account()) - Footprint.of(state.access().account(put.account().name())));
      case Change.AccountGone gone ->
        add(TenantNames.tenantOf(gone.name()), -Footprint.of(state.access().account(gone.name())));
      // Jobs, sessions and audit entries have bounds of their own, and only operators add the rest.
      case Change.JobPut _,Change.JobGone _,Change.OfAccess _,Change.NodePut _,Change.NodeGone _ -> {
      }
      case Change.ClusterPut _,Change.ConfigPut _,Change.CountersPut _ -> {
      }
    }
  }

  /** Attachments that were loaded before their table join its tenant with it. */
  private void table(@Nullable TableRecord before, @Nullable TableRecord after) {
    TableRecord table = after == null ? before : after;
    if (table == null) {
      return;
    }
    String tenant = TenantNames.tenantOf(table.name());
    add(tenant, Footprint.of(after) - Footprint.of(before));
    if (before == null || after == null) {
      add(byTenant, tenant, attachedTo(table.id()).times(before == null ? 1 : -1));
    }
  }

  private void attachment(StateView state, AttachmentKey key, @Nullable Attachment after) {
    Attachment before = state.attachment(key);
    Size growth = new Size(Footprint.of(after) - Footprint.of(before), content(after) - content(before));
    total = total.plus(growth);
    add(attachedByTable, key.table(), growth);
    TableRecord table = state.table(key.table());
    if (table != null) {
      add(byTenant, TenantNames.tenantOf(table.name()), growth);
    }
    TenantRecord owner = Tenant.isServerScope(key.table())
        ? state.tenant(Tenant.ofServerScope(key.table()))
        : null;
    if (owner != null) {
      add(byTenant, owner.name(), growth);
    }
  }

  private static long content(@Nullable Attachment attachment) {
    return attachment == null ? 0 : attachment.content().size();
  }

  private void add(String tenant, long heapBytes) {
    Size growth = new Size(heapBytes, 0);
    total = total.plus(growth);
    add(byTenant, tenant, growth);
  }

  private static <K> void add(Map<K, Size> sizes, K key, Size growth) {
    Size sum = sizes.getOrDefault(key, Size.ZERO).plus(growth);
    if (sum.equals(Size.ZERO)) {
      sizes.remove(key);
    } else {
      sizes.put(key, sum);
    }
  }
}
