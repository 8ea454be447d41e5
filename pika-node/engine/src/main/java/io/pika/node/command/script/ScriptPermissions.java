package io.pika.node.command.script;

import io.pika.node.acl.Denial;
import io.pika.node.acl.SortRights;
import io.pika.node.acl.User;
import io.pika.node.script.Program;
import io.pika.node.script.Script;
import io.pika.node.script.ScriptFlag;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a script may do: the rights of its user as they were when it began.
 *
 * @param user null: the table's own password, which may do everything
 * @param log is told what was refused
 * @param overQuota the table is over its storage quota
 */
record ScriptPermissions(@Nullable User user, BiConsumer<Request, Denial> log, boolean overQuota) {
  static final ScriptPermissions ALL = new ScriptPermissions(null, (call, denial) -> {}, false);
  static final String OVER_QUOTA = "OOM command not allowed when over the storage quota or max-table-size; delete data or raise the quota";

  /** As in Redis, a program that declares flags is checked against the quota once, and any other at its calls. */
  ScriptPermissions forRun(Program program) {
    if (!overQuota) {
      return this;
    }
    Set<ScriptFlag> flags = switch (program) {
      case Program.Evaluation(Script script) -> script.hasShebang() ? script.flags() : null;
      case Program.FunctionCall call -> call.found().function().flags();
    };
    if (flags != null && !flags.contains(ScriptFlag.ALLOW_OOM) && !program.noWrites()) {
      throw new RefusalException(OVER_QUOTA);
    }
    return new ScriptPermissions(user, log, flags == null);
  }

  boolean allow(Request call) {
    return user == null || user.denial(call) == null;
  }

  /** Why a call is not made; null when nothing is against it. */
  @Nullable
  Denial denial(Request call) {
    Denial denial = user == null ? null : user.denial(call);
    if (denial != null) {
      log.accept(call, denial);
    }
    return denial;
  }

  /** What SORT answers to who may not read all keys. */
  Reply.@Nullable Err sortRefusal(Request call) {
    return user == null ? null : SortRights.refusal(user, call);
  }
}
