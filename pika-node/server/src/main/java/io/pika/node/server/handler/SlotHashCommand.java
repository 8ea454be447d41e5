package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;

/** SLOTSHASHKEY key ...: the slots of keys in the session's table (Codis, Pika). */
public final class SlotHashCommand {
  private final TableAccess access;

  public SlotHashCommand(TableAccess access) {
    this.access = access;
  }

  public void run(ClientConnection connection, Request request, PendingReply reply) {
    Table table = access.find(connection.session().table());
    List<Reply> answer = new ArrayList<>();
    for (int i = 1; i < request.size(); i++) {
      answer.add(Reply.of(table == null ? 0 : table.slotOf(request.arg(i))));
    }
    reply.complete(Reply.array(answer));
  }
}
