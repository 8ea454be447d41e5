package io.pika.manager.rest;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.CommandsAnswer;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.SlowCommand;
import io.pika.manager.control.NodeOrders;
import io.pika.manager.control.Term;
import java.util.Objects;

/** A gateway on its control stream. Its answers name the table that they come from, and its slow log has an entry of every table. */
record FakeData(Term term, int node) implements NodeOrders.Line {
  @Override
  public void send(Order order) {
    OrderAnswer.Builder answer = OrderAnswer.newBuilder().setId(order.getId());
    if (order.hasCommands()) {
      String table = Objects.requireNonNull(term.state().table(order.getCommands().getTable())).name();
      answer.setCommands(CommandsAnswer.newBuilder().setResults(ByteString
          .copyFromUtf8("[{\"result\":\"" + (order.getCommands().getReadOnly() ? "read " : "wrote ") + table
              + "\"}]")));
    } else {
      term.state().tables().values().forEach(table -> answer.getSlowLogBuilder().addCommands(
          SlowCommand.newBuilder().setTable(table.id()).addArguments(ByteString.copyFromUtf8(table.name()))));
    }
    term.answered(node, 1, answer.build());
  }

  @Override
  public void end() {}
}
