package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

class BlockedThreadsTest {
  @Test
  void waitingForALockWhoseOwnerIsInNoSystemCallIsNoStall() throws InterruptedException {
    ThreadGroup member = new ThreadGroup("member");
    ReentrantLock lock = new ReentrantLock();
    CompletableFuture<Boolean> otherNode = new CompletableFuture<>();
    Thread owner = Thread.ofPlatform().daemon().start(() -> holding(lock, otherNode::join));
    WalCluster
        .eventually(() -> assertThat(lock.isLocked() && owner.getState() == Thread.State.WAITING).isTrue());
    Thread applier = Thread.ofPlatform().daemon().group(member).name("1-0@group-StateMachineUpdater")
        .start(() -> holding(lock, () -> {}));
    WalCluster.eventually(() -> {
      assertThat(applier.getState()).isEqualTo(Thread.State.WAITING);
      assertThat(BlockedThreads.cpuTimes(member)).isEmpty();
    });
    otherNode.complete(true);
    applier.join();
  }

  private static void holding(ReentrantLock lock, Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }
}
