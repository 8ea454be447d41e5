package io.pika.core.disk;

import java.io.PrintStream;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.time.TimeoutClock;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class LogOutputTest {
  private final CompletableFuture<Boolean> answers = new CompletableFuture<>();
  private final ByteArrayOutputStream disk = new ByteArrayOutputStream() {
    @Override
    public void flush() {
      answers.join();
    }
  };

  private PrintStream log(LongSupplier nanos) {
    return new PrintStream(new LogOutput(new PrintStream(disk, false, UTF_8), TimeoutClock.of(nanos)), true,
        UTF_8);
  }

  @Test
  void aLineIsWrittenBeforeEvenAnInterruptedCallerContinues() {
    answers.complete(true);
    Thread.currentThread().interrupt();

    log(() -> 0).print("last words\n");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(disk.toString(UTF_8)).isEqualTo("last words\n");
  }

  @Test
  void aStallBlocksNoCallerAndKeepsABoundedBacklog() {
    AtomicLong nanos = new AtomicLong();
    PrintStream log = log(() -> nanos.addAndGet(TimedWriter.TIMEOUT.toNanos()));
    String backlog = "x".repeat(LogOutput.MAX_WAITING_BYTES);
    log.print("blocked\n");
    log.print(backlog);
    log.print("dropped\n");

    answers.complete(true);

    await().atMost(Duration.ofMinutes(1)).until(() -> {
      log.flush();
      return disk.toString(UTF_8).equals("blocked\n" + backlog);
    });
  }
}
