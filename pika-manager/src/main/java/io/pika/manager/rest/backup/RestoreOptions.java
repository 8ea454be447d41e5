package io.pika.manager.rest.backup;

import io.pika.core.model.Acks;
import io.pika.core.rpc.TableDescriptor;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.serverless.InPlace;
import io.pika.manager.rest.table.RaftApi;
import io.pika.manager.rest.table.TablesApi;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.table.Replication;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The body of a request to restore a backup. Null means as in the backup. */
record RestoreOptions(String name, @Nullable String at, @Nullable String password,
    @Nullable Boolean serverless,
    @Nullable Integer replicas, @Nullable Acks acks, Replication.@Nullable Log log, @Nullable String replace,
    InPlace inPlace) {

  static RestoreOptions parse(JsonFields body) {
    String replace = body.optionalText("replace");
    if (replace != null
        && Stream.of("name", "password", "serverless", "replicas", "acks", "log").anyMatch(body::has)) {
      throw ApiError.badRequest("invalid_field",
          "a table that is restored in place keeps its name and settings",
          "give only replace, at, keepAs, ttl and discard");
    }
    RestoreOptions options = new RestoreOptions(replace == null ? body.text("name") : "",
        body.optionalText("at"),
        body.optionalText("password"),
        body.has("serverless") ? body.flag("serverless", false) : null,
        body.has("replicas") ? body.integer("replicas", 1) : null,
        body.has("acks") ? TablesApi.acks(body.text("acks")) : null,
        body.has("log") ? RaftApi.log(body.text("log")) : null, replace,
        replace == null ? InPlace.DEFAULT : InPlace.parse(body));
    body.end();
    return options;
  }

  JobRequest.Creation creation(Term term, TableDescriptor.Builder table) {
    if (Objects.requireNonNullElse(serverless, table.getServerless())) {
      if (log != null) {
        throw ApiError.badRequest("invalid_field", "log is for classic tables only",
            "restore it as a classic table");
      }
      if (replicas != null || acks != null) {
        throw ApiError.badRequest("invalid_field", "a serverless table takes neither replicas nor acks",
            "restore it as a classic table");
      }
      return Descriptors.serverless(table.build(), term.serverless().backends());
    }
    if (log == Replication.Log.RAFT && !table.getRaft()) {
      table.setRaft(true).setReplicas(RaftApi.DEFAULT_REPLICAS).setAckMajority(true);
    } else if (log == Replication.Log.BINLOG) {
      table.setRaft(false);
    }
    if (replicas != null) {
      table.setReplicas(replicas).setAckMajority(table.getAckMajority() && replicas > 1)
          .setAckFollowers(Math.clamp(replicas - 1L, 0, table.getAckFollowers()));
    }
    if (acks != null) {
      table.setAckMajority(acks.majority()).setAckFollowers(acks.followers());
    }
    return Descriptors.classic(table.build());
  }

  /** Stored with the job to recognize a repeated request, so it omits the password. */
  @Override
  public String toString() {
    return name + " at " + at + " serverless " + serverless + " replicas " + replicas
        + (acks == null ? "" : " acks " + Views.acks(acks))
        + (log == null ? "" : " log " + log) + (password == null ? "" : " password")
        + (replace == null ? "" : " replace " + replace + " " + inPlace);
  }
}
