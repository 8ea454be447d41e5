package io.pika.node.command.script;

import io.pika.proxy.protocol.Request;
import java.util.List;

/** The subscribers and monitors that a script reaches. Any thread. */
public interface ScriptListeners {
  /** For an engine without clients. */
  ScriptListeners NONE = new ScriptListeners() {
    @Override
    public long subscribers(int table, Request publish) {
      return 0;
    }

    @Override
    public boolean asksOtherNodes() {
      return false;
    }

    @Override
    public boolean isMonitored(int table) {
      return false;
    }

    @Override
    public void ran(int table, List<Request> calls) {
      throw new IllegalStateException("no table is monitored");
    }
  };

  /** How many would get the message of a PUBLISH or SPUBLISH now. Blocks if it {@link #asksOtherNodes}. */
  long subscribers(int table, Request publish);

  boolean asksOtherNodes();

  boolean isMonitored(int table);

  /** The commands of a script that has ended, for the table's monitors. */
  void ran(int table, List<Request> calls);
}
