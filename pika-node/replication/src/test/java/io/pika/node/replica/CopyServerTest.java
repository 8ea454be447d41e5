package io.pika.node.replica;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.proxy.peer.PeerStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyServerTest {
  private static final Slot SLOT = new Slot(1, 0);

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;
  private final AtomicLong now = new AtomicLong();
  private final Connection connection = new Connection();
  private StoreBench source;
  private CopyServer server;

  private static final class Connection implements PeerStream {
    final LinkedBlockingQueue<CopyMessage> sent = new LinkedBlockingQueue<>();
    volatile boolean isClosed;

    @Override
    public void send(ByteBuf message) {
      sent.add(CopyMessage.read(message));
      message.release();
    }

    @Override
    public void close() {
      isClosed = true;
    }

    CopyMessage next() throws InterruptedException {
      CopyMessage message = sent.poll(20, TimeUnit.SECONDS);
      assertThat(message).isNotNull();
      return message;
    }
  }

  @BeforeEach
  void open() throws Exception {
    source = new StoreBench(directory);
    for (int i = 0; i < 4; i++) {
      byte[] key = bytes("key" + i);
      source.run(1, 0, keys -> keys.put(key, Entry.string(new byte[1 << 20], 0)));
    }
    server = new CopyServer(source.store(), node -> (slot, epoch) -> true,
        now::get);
  }

  @AfterEach
  void close() {
    server.close();
    source.close();
  }

  private static void say(PeerStream.Receiver to, CopyMessage message) {
    ByteBuf bytes = ByteBufAllocator.DEFAULT.buffer();
    CopyMessage.write(message, bytes);
    to.received(bytes);
    bytes.release();
  }

  /** It asks for each piece before it would be taken for dead, and has the image open all day. */
  @Test
  void anImageIsNotKeptForATargetThatIsVerySlow() throws Exception {
    PeerStream.Receiver session = server.accept(2, connection);
    say(session, new CopyMessage.Want(SLOT, 1));
    assertThat(connection.next()).isInstanceOf(CopyMessage.Begin.class);
    now.addAndGet(Duration.ofMinutes(9).toNanos());
    say(session, new CopyMessage.Next());
    assertThat(connection.next()).isInstanceOf(CopyMessage.Piece.class);
    assertThat(source.store().images().count()).isEqualTo(1);
    now.addAndGet(Duration.ofMinutes(2).toNanos());
    say(session, new CopyMessage.Next());
    assertThat(connection.next()).isEqualTo(new CopyMessage.Sorry(CopyMessage.Why.FAILED));
    Awaitility.await().until(() -> source.store().images().count() == 0);
  }

  @Test
  void theLogIsStillThereForWhoHasJustHungUp() throws Exception {
    PeerStream.Receiver session = server.accept(2, connection);
    long copiedAt = source.store().log().endPosition();
    say(session, new CopyMessage.Want(SLOT, 1));
    assertThat(connection.next()).isInstanceOf(CopyMessage.Begin.class);
    session.closed();
    Awaitility.await().until(() -> connection.isClosed);

    for (int i = 0; i < 3; i++) {
      source.run(1, 0, keys -> keys.put(bytes("later"), Entry.string(new byte[5_000], 0)));
    }
    source.store().flush();

    assertThat(source.store().log().stats().startPosition()).isLessThanOrEqualTo(copiedAt);
  }

  @Test
  void aMessageForWhichThereIsNoMemoryEndsTheConnection() {
    connection.write(_ -> {
      throw new OutOfMemoryError("outside the heap");
    });

    assertThat(connection.sent).isEmpty();
    assertThat(connection.isClosed).isTrue();
  }
}
