package io.pika.manager.jobs.task;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Tenant;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Gives a table or a tenant's shared databases a whole set of attachments, in as many transactions as that takes. */
public final class AttachmentCopies {
  /** Keeps a transaction within etcd's request limit. */
  private static final int MAX_EDIT_BYTES = 512 << 10;

  /** Returns when the request is durable, and throws if it is refused. */
  public interface Decisions {
    void decide(Request request) throws InterruptedException;
  }

  private final StateView state;
  private final Decisions decisions;

  public AttachmentCopies(StateView state, Decisions decisions) {
    this.state = state;
    this.decisions = decisions;
  }

  /** Removes all others of the kind. */
  public void set(int holder, AttachmentKind kind, Map<String, Bytes> wanted) throws InterruptedException {
    Map<String, Bytes> now = SharedDatabases.contents(state, holder, kind);
    List<AttachmentEdit> edits = Stream
        .concat(now.keySet().stream().filter(name -> !wanted.containsKey(name)).map(AttachmentEdit::remove),
            wanted.entrySet().stream()
                .filter(each -> !Objects.equals(each.getValue(), now.get(each.getKey())))
                .map(each -> AttachmentEdit.put(each.getKey(), each.getValue())))
        .toList();
    int batch = Math.min(AttachmentEdit.MAX_EDITS, MAX_EDIT_BYTES / kind.maxBytes());
    for (int from = 0; from < edits.size(); from += batch) {
      decisions.decide(
          new Request.ChangeAttachments(holder, kind, state.attachedVersion(holder, kind),
              edits.subList(from, Math.min(edits.size(), from + batch))));
    }
  }

  /** Copies the attachments to where they will be used, switches, and removes the originals. After a failure it can be repeated. */
  public void shareDatabases(int tenant, boolean shared) throws InterruptedException {
    int server = Tenant.serverScope(tenant);
    for (AttachmentKind kind : SharedDatabases.KINDS) {
      if (shared) {
        set(server, kind, SharedDatabases.merged(state, tenant, kind));
      }
      for (TableRecord table : shared ? List.<TableRecord>of() : SharedDatabases.numbered(state, tenant)) {
        set(table.id(), kind, SharedDatabases.separated(state, table, kind));
      }
    }
    decisions.decide(new IdentityRequest.ShareDatabases(tenant, shared));
    for (AttachmentKind kind : SharedDatabases.KINDS) {
      if (!shared) {
        set(server, kind, Map.of());
      }
      for (TableRecord table : shared ? SharedDatabases.numbered(state, tenant) : List.<TableRecord>of()) {
        set(table.id(), kind, SharedDatabases.own(state, table, kind));
      }
    }
  }
}
