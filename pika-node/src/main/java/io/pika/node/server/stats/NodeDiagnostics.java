package io.pika.node.server.stats;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.BigKey;
import io.pika.core.rpc.BigKeysAnswer;
import io.pika.core.rpc.BigKeysOrder;
import io.pika.core.rpc.HotKey;
import io.pika.core.rpc.HotKeysAnswer;
import io.pika.core.rpc.HotKeysOrder;
import io.pika.core.rpc.SlowLogAnswer;
import io.pika.core.rpc.SlowLogOrder;
import io.pika.node.control.Questions;
import io.pika.node.engine.background.BigKeys;
import io.pika.node.engine.executor.HotKeys;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.type.generic.AnyKey;

/** What this node tells people who ask the manager: slow commands, hot keys, big keys. */
public final class NodeDiagnostics implements Questions {
  private final SlowLog slowLog;
  private final HotKeys hotKeys;
  private final BigKeys bigKeys;

  public NodeDiagnostics(SlowLog slowLog, SlotExecutor executor) {
    this.slowLog = slowLog;
    this.hotKeys = executor.hotKeys();
    this.bigKeys = new BigKeys(executor);
  }

  @Override
  public SlowLogAnswer slowLog(SlowLogOrder order) {
    return slowLog.newest(order.getLimit());
  }

  @Override
  public HotKeysAnswer hotKeys(HotKeysOrder order) {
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
    BigKeysAnswer.Builder answer = BigKeysAnswer.newBuilder();
    bigKeys.largest(order.getTable(), order.getLimit())
        .forEach(key -> answer.addKeys(BigKey.newBuilder().setSlot(key.slot())
            .setName(ByteString.copyFrom(key.name().array())).setType(AnyKey.typeName(key.type()))
            .setElements(key.elements()).setBytes(key.bytes())));
    return answer.build();
  }
}
