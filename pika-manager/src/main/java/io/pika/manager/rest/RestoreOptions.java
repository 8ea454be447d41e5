package io.pika.manager.rest;

import io.pika.core.model.Acks;
import io.pika.core.rpc.TableDescriptor;
import io.pika.manager.control.Term;
import io.pika.manager.state.Request;
import io.pika.manager.task.Descriptors;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The body of a request to restore a backup. Null means as in the backup. */
record RestoreOptions(String name, @Nullable String at, @Nullable String password,
    @Nullable Boolean serverless,
    @Nullable Integer replicas, @Nullable Acks acks) {

  static RestoreOptions parse(JsonFields body) {
    RestoreOptions options = new RestoreOptions(body.text("name"), body.optionalText("at"),
        body.optionalText("password"),
        body.has("serverless") ? body.flag("serverless", false) : null,
        body.has("replicas") ? body.integer("replicas", 1) : null,
        body.has("acks") ? TablesApi.acks(body.text("acks")) : null);
    body.end();
    return options;
  }

  Request.Creation creation(Term term, TableDescriptor.Builder table) {
    if (Objects.requireNonNullElse(serverless, table.getServerless())) {
      if (replicas != null || acks != null) {
        throw ApiError.badRequest("invalid_field", "a serverless table takes neither replicas nor acks",
            "restore it as a classic table");
      }
      return Descriptors.serverless(table.build(), term.serverless().backends());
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
        + (password == null ? "" : " password");
  }
}
