package io.pika.manager.rest.table;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.TableSetting;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;

/** A table's own eviction policy. For a shared database, it takes the place of the one that CONFIG SET has given to all of them. */
final class EvictionApi {
  private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(1);

  private EvictionApi() {}

  static void set(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    EvictionPolicy policy = EvictionPolicy.of(body.text("eviction"))
        .orElseThrow(() -> ApiError.badRequest("invalid_field",
            "eviction must be one of " + EvictionPolicy.words(), ""));
    body.end();
    TableRecord table = Lookup.table(call);
    long version = StateChanges.decideIfUnchanged(call,
        new Request.ChangeAttachments(table.id(), AttachmentKind.SETTING,
            table.attachedVersion(AttachmentKind.SETTING),
            List.of(AttachmentEdit.put(EvictionPolicy.SETTING, TableSetting.encode(policy.word())))),
        table.id());
    call.term().awaitNodes(version, ANNOUNCE_TIMEOUT);
    call.answer(200, CallerViews.of(call).wholeTable(Lookup.table(call)));
  }
}
