package io.pika.node.control;

import io.pika.core.rpc.BigKeysAnswer;
import io.pika.core.rpc.BigKeysOrder;
import io.pika.core.rpc.CommandsAnswer;
import io.pika.core.rpc.CommandsOrder;
import io.pika.core.rpc.HotKeysAnswer;
import io.pika.core.rpc.HotKeysOrder;
import io.pika.core.rpc.SlowLogAnswer;
import io.pika.core.rpc.SlowLogOrder;

/** What people ask this node through the manager. Nothing comes of it; an answer may take a second. One at a time. */
public interface Questions {
  SlowLogAnswer slowLog(SlowLogOrder order);

  HotKeysAnswer hotKeys(HotKeysOrder order);

  BigKeysAnswer bigKeys(BigKeysOrder order);

  /** The exception: these may write, take many seconds, and run side by side. */
  CommandsAnswer commands(CommandsOrder order) throws InterruptedException;
}
