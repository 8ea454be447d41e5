package io.pika.manager.state.rules;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.Tenant;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether a tenant's databases 0 to 15 are one server, and says which attachments have to be copied first. */
public final class SharedDatabases {
  public static final List<AttachmentKind> KINDS = List.of(AttachmentKind.USER, AttachmentKind.LIBRARY,
      AttachmentKind.SETTING);

  private SharedDatabases() {}

  public static List<TableRecord> numbered(StateView state, int tenant) {
    return TenantTables.live(state, tenant).stream().filter(table -> table.database() < Tenant.DATABASES)
        .toList();
  }

  /** Whether an attachment stays with its table among shared databases. */
  public static boolean staysWithTable(AttachmentKind kind, String name) {
    return kind == AttachmentKind.BACKUP
        || (kind == AttachmentKind.SETTING && name.equals(EvictionPolicy.SETTING));
  }

  /** The contents of a table's or a shared server's attachments, by name. */
  public static NavigableMap<String, Bytes> contents(StateView state, int holder, AttachmentKind kind) {
    NavigableMap<String, Bytes> contents = new TreeMap<>();
    state.attachments(holder, kind)
        .forEach((key, attachment) -> contents.put(key.name(), attachment.content()));
    return contents;
  }

  /** What the server of separate databases has to get. Where they disagree, the lowest table id wins, and {@link #conflict} objects. */
  public static NavigableMap<String, Bytes> merged(StateView state, int tenant, AttachmentKind kind) {
    NavigableMap<String, Bytes> all = new TreeMap<>();
    numbered(state, tenant).forEach(table -> contents(state, table.id(), kind).forEach(all::putIfAbsent));
    all.keySet().removeIf(name -> staysWithTable(kind, name));
    return all;
  }

  /** What a shared database has to get before it is separate. */
  public static NavigableMap<String, Bytes> separated(StateView state, TableRecord table,
      AttachmentKind kind) {
    NavigableMap<String, Bytes> all = contents(state, table.holder(), kind);
    all.putAll(own(state, table, kind));
    return all;
  }

  /** The attachments that a shared database keeps for itself. */
  public static NavigableMap<String, Bytes> own(StateView state, TableRecord table, AttachmentKind kind) {
    NavigableMap<String, Bytes> own = contents(state, table.id(), kind);
    own.keySet().removeIf(name -> !staysWithTable(kind, name));
    return own;
  }

  /** Why separate databases cannot become one server, if they cannot. */
  public static @Nullable Refusal conflict(StateView state, int tenant) {
    for (AttachmentKind kind : KINDS) {
      NavigableMap<String, Bytes> merged = merged(state, tenant, kind);
      for (TableRecord table : numbered(state, tenant)) {
        for (Map.Entry<String, Bytes> each : contents(state, table.id(), kind).entrySet()) {
          if (!each.getValue().equals(merged.getOrDefault(each.getKey(), each.getValue()))) {
            return Refusal.conflict("databases_differ",
                kind.word() + " " + each.getKey() + " of database " + table.database()
                    + " differs from that of another database",
                "keep it in only one of them, then try again");
          }
        }
      }
    }
    return IdentityChanges.levelRefusal(state, "shared databases");
  }

  static Decision set(StateView state, IdentityRequest.ShareDatabases share) {
    return Tenants.ifActive(state, share.tenant(), Expected.ANY, tenant -> {
      if (tenant.tenant().sharedDatabases() == share.shared()) {
        return new Decision.Accepted(List.of(), tenant.id());
      }
      List<TableRecord> tables = numbered(state, tenant.id());
      if (!isCopied(state, tenant, tables)
          || tables.stream().anyMatch(table -> table.details().tenancy().held())) {
        return new Decision.Rejected(Refusal.conflict("databases_changed",
            "a database, user, function or setting changed meanwhile", "try again"));
      }
      // The cursor has the descriptors of all its tables written again.
      List<Change> changes = new ArrayList<>(
          List.of(new Change.TenantPut(
              tenant.with(tenant.tenant().withSharedDatabases(share.shared())).withDescriptorCursor(1))));
      for (TableRecord table : tables) {
        int scope = share.shared() ? Tenant.serverScope(tenant.id()) : freeScope(state, table);
        changes.add(new Change.TablePut(table
            .with(table.details().tenancy().withIdentity(table.database(), scope), state.nextVersion())));
      }
      return new Decision.Accepted(changes, tenant.id());
    });
  }

  /** The table's own id, unless a restore in place has given that to another table as its scope. Then it is the id that this one has left. */
  private static int freeScope(StateView state, TableRecord table) {
    Map<Integer, Integer> byScope = state.tablesOf(table.tenant()).stream()
        .filter(other -> other.details().tenancy().scope() > 0)
        .collect(Collectors.toMap(other -> other.details().tenancy().scope(), TableRecord::id,
            (first, _) -> first));
    int scope = table.id();
    for (Integer next = byScope.remove(scope); next != null; next = byScope.remove(scope)) {
      scope = next;
    }
    return scope == table.id() ? 0 : scope;
  }

  private static boolean isCopied(StateView state, TenantRecord tenant, List<TableRecord> tables) {
    if (tenant.tenant().sharedDatabases()) {
      return KINDS.stream().allMatch(kind -> tables.stream()
          .allMatch(table -> contents(state, table.id(), kind).equals(separated(state, table, kind))));
    }
    return conflict(state, tenant.id()) == null
        && KINDS.stream().allMatch(kind -> contents(state, Tenant.serverScope(tenant.id()), kind)
            .equals(merged(state, tenant.id(), kind)));
  }
}
