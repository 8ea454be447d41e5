package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** XREADGROUP is the one command that writes before it blocks: it registers its consumer. */
@Timeout(60)
class BlockedGroupReadTest {
  private final RemoteSlot slot;
  private Block read;

  BlockedGroupReadTest(@TempDir Path directory) {
    slot = new RemoteSlot(directory);
    slot.engine.missPercent = 0;
    slot.call("XGROUP CREATE s g 0 MKSTREAM");
    read = parse("XREADGROUP GROUP g worker BLOCK 0 STREAMS s >");
  }

  private Block parse(String line) {
    Request request = RemoteSlot.request(line);
    return new Block(Bytes.of("ticket"), request,
        Objects.requireNonNull(slot.jobs.handlers().findWaiting(request)));
  }

  private void claimAfterAMinute() {
    read = parse("XREADGROUP GROUP g worker BLOCK 0 CLAIM 60000 STREAMS s >");
  }

  private void deliverToAnother() {
    slot.bench.bench.nowMs += 1_000_000;
    slot.call("XADD s 1-1 f v");
    slot.call("XREADGROUP GROUP g other STREAMS s >");
  }

  @AfterEach
  void close() {
    slot.close();
  }

  private CompletableFuture<Reply> block(@Nullable Tagged tagged) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    slot.executor.run(List.of(new SlotTask(RemoteSlot.TABLE, 0, slot.bench.epoch, read.request(), read,
        new FutureReply(reply), false, 0, tagged)));
    return reply;
  }

  private static Tagged attempt(int number) {
    return new Tagged(new RequestTag(1, 0, 0, 1, 0, number, false), 2, 1);
  }

  @Test
  void aReplayFindsNoReplyInTheRecordOfTheConsumer() {
    assertThat(block(attempt(0))).isNotDone();
    assertThat(slot.call("XINFO CONSUMERS s g")).contains("worker");

    assertThat(block(attempt(1)).join()).isEqualTo(Reply.NULL_ARRAY);
  }

  @Test
  void itWaitsWithoutAConsumerWhileTheLogRefusesWrites() {
    slot.bench.bench.disk.room(0);
    CompletableFuture<Reply> reply = block(null);
    assertThat(reply).isNotDone();
    assertThat(slot.call("XINFO CONSUMERS s g")).isEqualTo("[]");

    slot.bench.bench.disk.room(Long.MAX_VALUE);
    slot.call("XADD s 1-1 f v");
    assertThat(EngineBench.text(reply.join())).contains("1-1");
  }

  @Test
  void itMaySleepThroughASuspendOnlyIfTheStreamDoesNotExpire() {
    assertThat(slot.executor.oneSlot().ifBlocked(RemoteSlot.TABLE, 0, read)).isNotNull();
    assertThat(slot.call("XINFO CONSUMERS s g")).isEqualTo("[]");

    slot.call("EXPIRE s 1000");
    assertThat(slot.executor.oneSlot().ifBlocked(RemoteSlot.TABLE, 0, read)).isNull();
  }

  @Test
  void claimIsServedWhenAnEntryHasBeenIdleLongEnough() {
    claimAfterAMinute();
    deliverToAnother();
    CompletableFuture<Reply> reply = block(null);
    assertThat(reply).isNotDone();

    slot.bench.bench.nowMs += 60_000;
    assertThat(EngineBench.text(reply.join())).contains("1-1", "60000");
    assertThat(slot.call("XPENDING s g")).contains("worker").doesNotContain("other");
  }

  @Test
  void claimNoticesAnEntryThatBecomesPendingWhileItWaits() {
    claimAfterAMinute();
    slot.call("XADD s 1-1 f v");
    slot.call("XGROUP SETID s g $");
    CompletableFuture<Reply> reply = block(null);
    slot.call("XCLAIM s g other 0 1-1 FORCE");
    assertThat(reply).isNotDone();

    slot.bench.bench.nowMs += 60_000;
    assertThat(EngineBench.text(reply.join())).contains("1-1");
  }

  @Test
  void claimIsServedByXnack() {
    claimAfterAMinute();
    deliverToAnother();
    CompletableFuture<Reply> reply = block(null);
    slot.call("XNACK s g FAIL IDS 1 1-1");

    assertThat(EngineBench.text(reply.join())).contains("1-1");
  }

  @Test
  void claimMaySleepThroughASuspendOnlyIfNothingIsPending() {
    claimAfterAMinute();
    assertThat(slot.executor.oneSlot().ifBlocked(RemoteSlot.TABLE, 0, read)).isNotNull();

    deliverToAnother();
    assertThat(slot.executor.oneSlot().ifBlocked(RemoteSlot.TABLE, 0, read)).isNull();
  }

  @Test
  void itFailsWhenTheStreamExpires() {
    slot.call("PEXPIRE s 1000");
    CompletableFuture<Reply> reply = block(null);
    slot.bench.bench.nowMs += 1000;
    slot.executor.oneSlot().run(RemoteSlot.TABLE, 0, slot.bench.epoch, (batch, _) -> batch.expireDue(1));

    assertThat(EngineBench.text(reply.join())).startsWith("-NOGROUP No such key 's'");
  }

  @Test
  void itFailsWhenATransactionFlushesTheTable() {
    CompletableFuture<Reply> reply = block(null);
    slot.call(RemoteSlot.transaction(List.of("FLUSHDB", "SET other 1")));

    assertThat(EngineBench.text(reply.join())).startsWith("-NOGROUP No such key 's'");
  }
}
