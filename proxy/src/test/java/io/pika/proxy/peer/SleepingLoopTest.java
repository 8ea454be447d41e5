package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SleepingLoopTest {
  /** With Netty's own loop this fails; when it no longer does, the class can go. */
  @Test
  void itsHandlerIsToldThatNothingIsScheduled() throws Exception {
    CompletableFuture<Long> told = new CompletableFuture<>();
    IoHandlerFactory telling = loop -> new ForwardingIoHandler(NioIoHandler.newFactory().newHandler(loop)) {
      @Override
      public int run(IoHandlerContext context) {
        told.complete(context.deadlineNanos());
        return super.run(context);
      }
    };
    EventLoopGroup group = SleepingLoop.group(1, Thread.ofPlatform().factory(), telling, SleepingLoop::new);
    try {
      group.execute(() -> {});

      assertThat(told.get(1, TimeUnit.MINUTES)).isEqualTo(-1);
    } finally {
      group.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void socketsAreServedBetweenLongTasksThatKeepEachOtherGoing() throws Exception {
    AtomicInteger socketTurns = new AtomicInteger();
    IoHandlerFactory counting = loop -> new ForwardingIoHandler(NioIoHandler.newFactory().newHandler(loop)) {
      @Override
      public int run(IoHandlerContext context) {
        socketTurns.incrementAndGet();
        return super.run(context);
      }
    };
    EventLoopGroup group = SleepingLoop.group(1, Thread.ofPlatform().factory(), counting, SleepingLoop::new);
    try {
      CompletableFuture<List<Integer>> seen = new CompletableFuture<>();
      group.execute(new Runnable() {
        private final List<Integer> turns = new ArrayList<>();

        @Override
        public void run() {
          long busyUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3);
          while (System.nanoTime() - busyUntil < 0) {
            Thread.onSpinWait();
          }
          turns.add(socketTurns.get());
          if (turns.size() < 10) {
            group.execute(this);
          } else {
            seen.complete(turns);
          }
        }
      });

      assertThat(seen.get(1, TimeUnit.MINUTES)).doesNotHaveDuplicates();
    } finally {
      group.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void otherThreadsWakeItForNowForLaterAndForTheEnd(boolean ioUring) throws Exception {
    EventLoopGroup group = PeerTransport.start(1, "sleeping", ioUring).group();
    for (int i = 0; i < 5_000; i++) {
      int number = i;
      assertThat(group.schedule(() -> number, i % 100 == 0 ? 1 : 0, TimeUnit.MILLISECONDS)
          .get(1, TimeUnit.MINUTES)).isEqualTo(number);
    }

    assertThat(group.shutdownGracefully(0, 5, TimeUnit.SECONDS).await(1, TimeUnit.MINUTES)).isTrue();
  }
}
