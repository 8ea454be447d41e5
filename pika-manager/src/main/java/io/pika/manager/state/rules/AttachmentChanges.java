package io.pika.manager.state.rules;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.TableSetting;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.manager.state.Change;
import io.pika.manager.state.MemoryBudget;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes what is attached to tables. The answer is the set's version; a change that is there already is no conflict, so
 * that whoever lost an answer may ask again.
 */
public final class AttachmentChanges {
  /** Somebody was faster. */
  public static final String CONFLICT = "attachments_changed";
  /** Holds however large the {@link MemoryBudget} is: nodes of earlier releases do not report their heap. */
  static final long MAX_BYTES_IN_ALL = 256L << 20;
  /** Of a dropped table, in one step of its job. */
  private static final int REMOVED_A_STEP = 48;

  private AttachmentChanges() {}

  static Decision decide(StateView state, Request.ChangeAttachments request) {
    int holder = request.table();
    Refusal absent = holderRefusal(state, request);
    if (absent != null) {
      return rejected(absent);
    }
    if (request.kind() == AttachmentKind.SETTING
        && request.edits().stream().anyMatch(AttachmentChanges::startsEviction)) {
      Refusal tooNew = IdentityChanges.levelRefusal(state, "eviction policies");
      if (tooNew != null) {
        return rejected(tooNew);
      }
    }
    if (request.kind() == AttachmentKind.SETTING && state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return rejected(FeatureLevels.notFinalized("table settings"));
    }
    if (request.kind() == AttachmentKind.BACKUP && state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return rejected(FeatureLevels.notFinalized("backups"));
    }
    Refusal senseless = senseless(request);
    if (senseless != null) {
      return rejected(senseless);
    }
    Map<AttachmentKey, Attachment> now = state.attachments(holder, request.kind());
    List<AttachmentEdit> due = request.edits().stream().filter(edit -> !isDone(edit, now, request)).toList();
    if (due.isEmpty()) {
      return new Decision.Accepted(List.of(), state.attachedVersion(holder, request.kind()));
    }
    if (state.attachedVersion(holder, request.kind()) != request.expected()) {
      return rejected(Refusal.conflict(CONFLICT, "another request made a conflicting change",
          "read the current version and try again"));
    }
    Refusal tooMuch = tooMuch(state, request, now, due);
    if (tooMuch != null) {
      return rejected(tooMuch);
    }
    Decision decision = accepted(state, holder, request.kind(), due);
    // A tenant that is over its share still gets its backups.
    return request.kind() == AttachmentKind.BACKUP
        ? MemoryAdmission.withinTotal(state, decision)
        : admit(state, holder, decision);
  }

  private static boolean startsEviction(AttachmentEdit edit) {
    return edit.name().equals(EvictionPolicy.SETTING) && edit.content() != null
        && !edit.content().equals(TableSetting.encode(EvictionPolicy.NOEVICTION.word()));
  }

  private static @Nullable Refusal holderRefusal(StateView state, Request.ChangeAttachments request) {
    if (Tenant.isServerScope(request.table())) {
      TenantRecord tenant = state.tenant(Tenant.ofServerScope(request.table()));
      return tenant == null
          || (tenant.deleting() && request.edits().stream().anyMatch(edit -> edit.content() != null))
              ? Tenants.GONE
              : IdentityChanges.levelRefusal(state, "shared databases");
    }
    TableRecord table = state.table(request.table());
    if (table == null || table.state() == TableState.DROPPING) {
      return Refusal.notFound("table_not_found", "there is no table with id " + request.table(), "");
    }
    if (table.details().tenancy().held() && request.kind() != AttachmentKind.BACKUP) {
      return new Refusal(Refusal.Kind.UNAVAILABLE, "table_in_use", "the table is being restored or swapped",
          "try again in a moment");
    }
    return table.isPlaced()
        ? null
        : new Refusal(Refusal.Kind.UNAVAILABLE, "table_creating", "the table is being created",
            "try again when it is ready");
  }

  private static Decision admit(StateView state, int holder, Decision decision) {
    return Tenant.isServerScope(holder)
        ? MemoryAdmission.ofTenant(state, owner(state, holder).name(), decision)
        : MemoryAdmission.ofTable(state, Objects.requireNonNull(state.table(holder)), decision);
  }

  private static TenantRecord owner(StateView state, int holder) {
    return Objects.requireNonNull(
        state.tenant(Tenant.isServerScope(holder)
            ? Tenant.ofServerScope(holder)
            : Objects.requireNonNull(state.table(holder)).tenant()));
  }

  private static boolean isDone(AttachmentEdit edit, Map<AttachmentKey, Attachment> now,
      Request.ChangeAttachments request) {
    Attachment there = now.get(new AttachmentKey(request.table(), request.kind(), edit.name()));
    return Objects.equals(there == null ? null : there.content(), edit.content());
  }

  private static Decision accepted(StateView state, int holder, AttachmentKind kind,
      List<AttachmentEdit> edits) {
    long version = state.nextVersion();
    List<Change> changes = new ArrayList<>();
    // The descriptors of shared databases have a copy, which the cursor has written again.
    changes.add(Tenant.isServerScope(holder)
        ? new Change.TenantPut(owner(state, holder).withAttached(kind, version)
            .withDescriptorCursor(owner(state, holder).deleting() ? 0 : 1))
        : new Change.TablePut(Objects.requireNonNull(state.table(holder)).withAttached(kind, version)));
    for (AttachmentEdit edit : edits) {
      AttachmentKey key = new AttachmentKey(holder, kind, edit.name());
      Bytes content = edit.content();
      changes.add(content == null
          ? new Change.AttachmentGone(key)
          : new Change.AttachmentPut(key, new Attachment(edit.name(), version, content)));
    }
    return new Decision.Accepted(changes, version);
  }

  private static @Nullable Refusal senseless(Request.ChangeAttachments request) {
    Set<String> names = new HashSet<>();
    for (AttachmentEdit edit : request.edits()) {
      int length = edit.name().getBytes(StandardCharsets.UTF_8).length;
      if (length == 0 || length > Attachment.MAX_NAME_BYTES || !names.add(edit.name())) {
        return Refusal.invalid("invalid_name", "invalid " + request.kind().word() + " name",
            "names must be unique and have 1 to " + Attachment.MAX_NAME_BYTES + " bytes");
      }
    }
    return request.edits().size() <= AttachmentEdit.MAX_EDITS
        ? null
        : Refusal.invalid("too_many_changes", "at most " + AttachmentEdit.MAX_EDITS + " changes at a time",
            "");
  }

  private static @Nullable Refusal tooMuch(StateView state, Request.ChangeAttachments request,
      Map<AttachmentKey, Attachment> now, List<AttachmentEdit> edits) {
    AttachmentKind kind = request.kind();
    long before = bytes(now);
    for (AttachmentEdit edit : edits) {
      AttachmentKey key = new AttachmentKey(request.table(), kind, edit.name());
      Bytes content = edit.content();
      if (content == null) {
        now.remove(key);
      } else if (content.size() > kind.maxBytes()) {
        return Refusal.invalid("too_large", "the " + kind.word() + " has " + content.size()
            + " bytes; the limit is " + kind.maxBytes(), "");
      } else {
        now.put(key, new Attachment(edit.name(), 0, content));
      }
    }
    long after = bytes(now);
    if (now.size() > kind.maxCount()) {
      return Refusal.conflict("too_many", "a table's " + kind.word() + " count is limited to "
          + kind.maxCount(), "");
    }
    if (after > kind.maxBytesInAll()) {
      return Refusal.conflict("too_large_in_all", "a table's total " + kind.word()
          + " data is limited to " + kind.maxBytesInAll() + " bytes", "");
    }
    if (after > before && kind != AttachmentKind.BACKUP
        && bytesOfTenant(state, request.table()) + after - before > MemoryBudget.MAX_TENANT_CONTENT_BYTES) {
      return Refusal.conflict("too_large_in_all",
          "the users and functions of a tenant can take at most " + MemoryBudget.MAX_TENANT_CONTENT_BYTES
              + " bytes; delete some first",
          "");
    }
    return after <= before || state.attachedBytes() + after - before <= MAX_BYTES_IN_ALL
        ? null
        : new Refusal(Refusal.Kind.UNAVAILABLE, "cluster_full",
            "the users, functions and settings of all tables have reached the limit of " + MAX_BYTES_IN_ALL
                + " bytes",
            "");
  }

  /** Zero for the default tenant, which has no such limit. */
  private static long bytesOfTenant(StateView state, int table) {
    TenantRecord tenant = owner(state, table);
    return tenant.id() == Tenant.DEFAULT_ID ? 0 : state.use().ofTenant(tenant.name()).contentBytes();
  }

  private static long bytes(Map<AttachmentKey, Attachment> attachments) {
    return attachments.values().stream().mapToLong(each -> each.content().size()).sum();
  }

  /** Some of what is attached to a table that is going; none are left when it is empty. */
  static List<Change> removal(StateView state, int table) {
    List<Change> changes = new ArrayList<>();
    for (AttachmentKind kind : AttachmentKind.values()) {
      state.attachments(table, kind).keySet().stream().limit(REMOVED_A_STEP - changes.size())
          .forEach(key -> changes.add(new Change.AttachmentGone(key)));
    }
    return changes;
  }

  private static Decision rejected(Refusal refusal) {
    return new Decision.Rejected(refusal);
  }
}
