package io.pika.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmptyEngineTest {
  @Test
  void everyTaskIsRefusedOnce() {
    List<Object> outcomes = new ArrayList<>();
    KeyHandler handler = (_, _) -> Reply.OK;
    SlotTask task = new SlotTask(1, 0, 1, Request.of("GET", "k"), handler, new TaskReply() {
      @Override
      public void done(Reply reply) {
        outcomes.add(reply);
      }

      @Override
      public void refused(Verdict why) {
        outcomes.add(why);
      }
    });

    assertThat(Engine.empty().run(List.of(task, task))).isEqualTo(2);
    assertThat(outcomes).containsExactly(Verdict.NOT_LEADER, Verdict.NOT_LEADER);
  }
}
