package io.pika.node.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.RefusalException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class ExportThreadsTest {
  private static void produce(PiecePipe pipe) {
    pipe.send(new ExportFrame.End(1).encode());
  }

  @Test
  void oneTableCannotTakeEveryThreadAndClosingFreesThem() {
    ExportThreads threads = new ExportThreads(() -> Duration.ofHours(1));
    try (threads) {
      for (int i = 0; i < 4; i++) {
        threads.start(1, ExportThreadsTest::produce);
      }
      assertThatThrownBy(() -> threads.start(1, ExportThreadsTest::produce))
          .isInstanceOf(RefusalException.class);
      threads.start(2, ExportThreadsTest::produce);
    }
    Awaitility.await().until(() -> threads.count() == 0);
  }

  @Test
  void aConsumerThatStopsAskingEndsItsExport() {
    try (ExportThreads threads = new ExportThreads(() -> Duration.ofMillis(1))) {
      PiecePipe pipe = threads.start(1, ExportThreadsTest::produce);
      Awaitility.await().until(() -> threads.count() == 0);

      CompletableFuture<PieceSource.Piece> piece = new CompletableFuture<>();
      pipe.next(2, piece::complete);
      assertThat(piece.join()).isInstanceOf(PieceSource.Piece.Broken.class);
    }
  }
}
