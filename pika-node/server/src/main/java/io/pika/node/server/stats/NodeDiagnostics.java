package io.pika.node.server.stats;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.BigKey;
import io.pika.core.rpc.BigKeysAnswer;
import io.pika.core.rpc.BigKeysOrder;
import io.pika.core.rpc.CommandsAnswer;
import io.pika.core.rpc.CommandsOrder;
import io.pika.core.rpc.HotKey;
import io.pika.core.rpc.HotKeysAnswer;
import io.pika.core.rpc.HotKeysOrder;
import io.pika.core.rpc.SlowLogAnswer;
import io.pika.core.rpc.SlowLogOrder;
import io.pika.node.control.Questions;
import io.pika.node.engine.Engine;
import io.pika.node.engine.background.BigKeys;
import io.pika.node.engine.executor.HotKeys;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.type.generic.AnyKey;
import org.jspecify.annotations.Nullable;

/** What this node tells people who ask the manager: slow commands, hot keys, big keys. */
public final class NodeDiagnostics implements Questions {
  private final SlowLog slowLog;
  private final @Nullable HotKeys hotKeys;
  private final @Nullable BigKeys bigKeys;
  private final Commands commands;

  /** See {@link Questions#commands}. */
  public interface Commands {
    CommandsAnswer run(CommandsOrder order) throws InterruptedException;
  }

  public NodeDiagnostics(SlowLog slowLog, Engine engine, Commands commands) {
    this.commands = commands;
    this.slowLog = slowLog;
    this.hotKeys = engine.executor().map(SlotExecutor::hotKeys).orElse(null);
    this.bigKeys = engine.executor().map(BigKeys::new).orElse(null);
  }

  @Override
  public SlowLogAnswer slowLog(SlowLogOrder order) {
    return slowLog.newest(order.getLimit(), table -> !order.hasTable() || table == order.getTable());
  }

  @Override
  public HotKeysAnswer hotKeys(HotKeysOrder order) {
    if (hotKeys == null) {
      return HotKeysAnswer.getDefaultInstance();
    }
    HotKeysAnswer.Builder answer = HotKeysAnswer.newBuilder();
    (order.hasTable()
        ? hotKeys.hottest(order.getTable(), order.getLimit())
        : hotKeys.hottest(order.getLimit()))
        .forEach(key -> answer.addKeys(HotKey.newBuilder().setTable(key.table()).setSlot(key.slot())
            .setName(ByteString.copyFrom(key.name().array())).setNameBytes(key.nameBytes())
            .setReadsPerSecond(key.readsPerSecond()).setWritesPerSecond(key.writesPerSecond())));
    return answer.build();
  }

  @Override
  public BigKeysAnswer bigKeys(BigKeysOrder order) {
    if (bigKeys == null) {
      return BigKeysAnswer.getDefaultInstance();
    }
    BigKeysAnswer.Builder answer = BigKeysAnswer.newBuilder();
    bigKeys.largest(order.getTable(), order.getLimit())
        .forEach(key -> answer.addKeys(BigKey.newBuilder().setSlot(key.slot())
            .setName(ByteString.copyFrom(key.name().array())).setType(AnyKey.typeName(key.type()))
            .setElements(key.elements()).setBytes(key.bytes())));
    return answer.build();
  }

  @Override
  public CommandsAnswer commands(CommandsOrder order) throws InterruptedException {
    return commands.run(order);
  }
}
