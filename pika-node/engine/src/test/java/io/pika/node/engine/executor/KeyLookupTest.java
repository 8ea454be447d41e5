package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is read ahead for a command, before others wait for it. */
class KeyLookupTest {
  private static final KeyHandler HANDLER = (args, keys) -> Reply.OK;
  private static final TaskReply UNHEARD = new TaskReply() {
    @Override
    public void done(Reply reply) {
      reply.release();
    }

    @Override
    public void refused(Verdict why) {}
  };

  /** @param keys those whose values are read, and in brackets the others */
  @ParameterizedTest
  @CsvSource({"GET a,a", "SET a 1,(a)", "HGET a field,a", "MGET a b a,a b a", "MSET a 1 b 2,(a) (b)",
      "MSET a 1 b,(a)",
      "DEL a b,(a) (b)", "EXISTS a b,(a) (b)", "TTL a,(a)", "STRLEN a,(a)", "RENAME a b,''", "PING,''"})
  void findsTheKeys(String command, String keys) {
    Request request = Request.of(command.split(" "));
    SlotTask task = new SlotTask(0, 0, 1, request, HANDLER, UNHEARD);
    List<String> told = new ArrayList<>();
    KeyLookup.tell(task, true, (table, slot, key, isRead, elements) -> {
      String name = new String(key, StandardCharsets.UTF_8);
      told.add(isRead ? name : "(" + name + ")");
    });
    request.release();
    assertThat(String.join(" ", told)).isEqualTo(keys);
  }
}
