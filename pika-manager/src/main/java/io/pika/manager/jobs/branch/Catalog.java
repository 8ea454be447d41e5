package io.pika.manager.jobs.branch;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.core.model.ViewNames;
import io.pika.core.rpc.HistoryProto.BucketTable;
import io.pika.core.rpc.HistoryProto.ListTablesReply;
import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** The tables in the object store that do not belong to this cluster, and whether each can be recovered. */
public final class Catalog {
  public enum Status {
    RECOVERABLE,
    /** This cluster has recovered it, or is doing so. */
    RECOVERED,
    /** It was recovered before. That copy has newer data, or was dropped. Or it was a view for PKASOF. */
    SUPERSEDED,
    NAME_TAKEN,
    DAMAGED
  }

  /**
   * One table in the object store.
   *
   * @param page the position in the listing from which it is found again
   * @param settings its descriptor without the attachments, which may take megabytes
   * @param version of the descriptor
   * @param error empty unless an object cannot be read
   */
  public record Entry(String prefix, String page, TableDescriptor settings, long version, int users,
      int libraries,
      StoredState data, boolean superseded, String error) {
    public String name() {
      return settings.getName();
    }
  }

  private final ClusterState state;
  private final List<Entry> entries;
  private final Map<String, Long> candidatesByName;
  /** By tenant name and creation time: the entry with that tenant's newest settings. */
  private final Map<String, Map<Long, Entry>> newestOfTenant = new HashMap<>();
  private final Map<String, TableRecord> recoveredByPrefix = new HashMap<>();

  private Catalog(ClusterState state, List<Entry> entries) {
    this.state = state;
    this.entries = List.copyOf(entries);
    this.candidatesByName = entries.stream().filter(entry -> !entry.superseded())
        .collect(Collectors.groupingBy(Entry::name, Collectors.counting()));
    entries.stream().filter(entry -> entry.settings().hasTenant()).forEach(entry -> newestOfTenant
        .computeIfAbsent(TenantNames.tenantOf(entry.name()), _ -> new HashMap<>())
        .merge(entry.settings().getTenantCreatedMs(), entry,
            BinaryOperator.maxBy(Comparator.comparingLong(Entry::version))));
    for (TableRecord table : state.tablesByName().values()) {
      Lineage lineage = table.details().lineage();
      if (lineage != null && lineage.kind() == Lineage.Kind.RECOVERY) {
        recoveredByPrefix.put(lineage.location(), table);
      }
    }
  }

  public static Catalog read(ClusterState state, StorageCalls storage) {
    // Tables are created and dropped during the listing.
    Set<String> own = new HashSet<>(prefixes(state));
    List<Entry> entries = new ArrayList<>();
    String page = "";
    do {
      ListTablesReply reply = storage.listTables(page);
      for (BucketTable table : reply.getTablesList()) {
        entries.add(entry(table, page));
      }
      page = reply.getNext();
    } while (!page.isEmpty());
    own.addAll(prefixes(state));
    entries.removeIf(entry -> own.contains(entry.prefix()));
    entries.sort(Comparator.comparing(Entry::name));
    return new Catalog(state, entries);
  }

  private static List<String> prefixes(ClusterState state) {
    return state.tables().values().stream().filter(TableRecord::isServerless)
        .map(table -> table.asServerless().storage().prefix()).toList();
  }

  private static Entry entry(BucketTable table, String page) {
    TableDescriptor descriptor = TableDescriptor.newBuilder().setClusterId(table.getClusterId()).build();
    String error = table.getError();
    try {
      descriptor = Descriptors.parse(table.getTableDescriptor().getContent());
    } catch (TaskFailure unreadable) {
      error = error.isEmpty() ? table.getPrefix() + ": " + unreadable.getMessage() : error;
    }
    return new Entry(table.getPrefix(), page, descriptor.toBuilder().clearAttachments().build(),
        table.getTableDescriptor().getVersion(),
        Descriptors.attachments(descriptor, AttachmentKind.USER).size(),
        Descriptors.attachments(descriptor, AttachmentKind.LIBRARY).size(), table.getState(),
        table.getRecoveredAsCount() > 0 || ViewNames.isView(descriptor.getName()), error);
  }

  /** Reads an entry's whole descriptor again. */
  static TableDescriptor descriptor(StorageCalls storage, String prefix, String firstPage) {
    String page = firstPage;
    do {
      ListTablesReply reply = storage.listTables(page);
      for (BucketTable table : reply.getTablesList()) {
        if (table.getPrefix().equals(prefix)) {
          if (!table.getError().isEmpty()) {
            throw new TaskFailure(table.getError());
          }
          return Descriptors.parse(table.getTableDescriptor().getContent());
        }
      }
      page = reply.getNext();
    } while (!page.isEmpty());
    throw new TaskFailure("the object store no longer has a table under " + prefix);
  }

  /** The same listing, compared with the cluster's current tables. */
  public Catalog refreshed() {
    return new Catalog(state, entries);
  }

  /** By name. */
  public List<Entry> entries() {
    return entries;
  }

  /** The entries with this prefix or name. A superseded one matches only if no other does. */
  public List<Entry> find(String nameOrPrefix) {
    List<Entry> matches = entries.stream().filter(entry -> entry.name().equals(nameOrPrefix)
        || entry.prefix().equals(nameOrPrefix) || entry.prefix().equals(nameOrPrefix + "/")).toList();
    List<Entry> current = matches.stream().filter(entry -> status(entry) != Status.SUPERSEDED).toList();
    return current.isEmpty() ? matches : current;
  }

  public Optional<TableRecord> recoveredAs(Entry entry) {
    return Optional.ofNullable(recoveredByPrefix.get(entry.prefix()));
  }

  /** The newest settings of an entry's tenant in any descriptor. Not for the default tenant. */
  public Tenant tenantOf(Entry entry) {
    return TenantCodec.decode(newestOfItsTenant(entry).settings().getTenant());
  }

  public ComputeClass computeOfTenant(Entry entry) {
    return ComputeClass.of(newestOfItsTenant(entry).settings().getTenantCompute())
        .orElse(ComputeClass.DEDICATED);
  }

  private Entry newestOfItsTenant(Entry entry) {
    return namesakes(entry).getOrDefault(entry.settings().getTenantCreatedMs(), entry);
  }

  private Map<Long, Entry> namesakes(Entry entry) {
    return newestOfTenant.getOrDefault(TenantNames.tenantOf(entry.name()), Map.of());
  }

  /** Whether the name of the entry's tenant stands for something else too, so that a stranger could get the table. */
  public boolean hasAmbiguousTenant(Entry entry) {
    String name = TenantNames.tenantOf(entry.name());
    TenantRecord tenant = state.tenant(name);
    return tenant == null
        ? namesakes(entry).size() > 1 || state.table(name) != null
        : tenant.createdAtMs() != entry.settings().getTenantCreatedMs();
  }

  public Status status(Entry entry) {
    if (recoveredAs(entry).isPresent()) {
      return Status.RECOVERED;
    }
    if (entry.superseded()) {
      return Status.SUPERSEDED;
    }
    if (!entry.error().isEmpty()) {
      return Status.DAMAGED;
    }
    return state.table(entry.name()) != null || candidatesByName.getOrDefault(entry.name(), 0L) > 1
        || hasAmbiguousTenant(entry)
            ? Status.NAME_TAKEN
            : Status.RECOVERABLE;
  }

  /** Why recovering all tables skips an entry; empty if it is recoverable or recovered. */
  public String obstacle(Entry entry) {
    if (status(entry) == Status.NAME_TAKEN && hasAmbiguousTenant(entry)) {
      return "another tenant or table is also named " + TenantNames.tenantOf(entry.name())
          + "; choose the owner with a new name TENANT/TABLE";
    }
    return switch (status(entry)) {
      case RECOVERABLE, RECOVERED -> "";
      case DAMAGED -> entry.error();
      case SUPERSEDED -> ViewNames.isView(entry.name())
          ? "it was a temporary view for PKASOF, and can be deleted"
          : "it was recovered before; to recover this older copy, give its prefix " + entry.prefix();
      case NAME_TAKEN -> state.table(entry.name()) != null
          ? "this cluster has another table " + entry.name() + "; recover it under a new name"
          : "several tables are named " + entry.name() + "; to recover this one, give its prefix "
              + entry.prefix();
    };
  }
}
