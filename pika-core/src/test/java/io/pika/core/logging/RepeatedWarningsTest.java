package io.pika.core.logging;

import static io.pika.core.logging.RepeatedWarnings.MAX_PER_MINUTE;
import static io.pika.core.logging.RepeatedWarnings.MAX_TEMPLATES;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RepeatedWarningsTest {
  private final LoggerContext context = new LoggerContext();
  private final Logger log = context.getLogger("test");
  private final ListAppender<ILoggingEvent> output = new ListAppender<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();

  @BeforeEach
  void install() {
    context.addTurboFilter(new RepeatedWarnings(timers::add));
    output.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(output);
  }

  private List<String> lines() {
    return output.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void aFloodIsCutOffAndCountedWhileOtherMessagesPass() {
    for (int i = 1; i <= MAX_PER_MINUTE + 1_000; i++) {
      log.warn("table {} is stuck", i);
    }
    log.warn("another problem");
    context.getLogger("other").warn("table {} is stuck", 0);
    assertThat(lines()).hasSize(MAX_PER_MINUTE + 2).endsWith("another problem", "table 0 is stuck");

    output.list.clear();
    timers.remove().run();
    assertThat(timers).isEmpty();
    log.warn("table {} is stuck", 7);
    assertThat(lines()).containsExactly(
        "suppressed 1000 messages in the last minute like: table " + (MAX_PER_MINUTE + 1_000) + " is stuck",
        "table 7 is stuck");
  }

  @Test
  void messagesWithoutACommonTemplateAreBoundedToo() {
    for (int i = 0; i < 5_000; i++) {
      log.error("request " + i + " failed");
    }
    timers.remove().run();
    assertThat(lines()).hasSize(MAX_TEMPLATES + MAX_PER_MINUTE + 1).last().asString()
        .endsWith("like: request 4999 failed");
    assertThat(output.list.getLast().getLevel()).isEqualTo(Level.ERROR);
  }

  @Test
  void lowerLevelsAndDisabledLoggersAreNotCounted() {
    Logger off = context.getLogger("off");
    off.setLevel(Level.OFF);
    for (int i = 0; i < 100; i++) {
      log.info("an audit record");
      off.warn("a retry");
      assertThat(log.isWarnEnabled()).isTrue();
    }
    assertThat(lines()).hasSize(100);
    assertThat(timers).isEmpty();
  }
}
