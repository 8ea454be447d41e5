package io.pika.cli.command;

import ch.qos.logback.classic.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What libraries would say by themselves while they start. */
public final class Libraries {
  private Libraries() {}

  /** Netty tells about itself, and without a configuration of the log everything is shown. */
  public static void quiet() {
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof ch.qos.logback.classic.Logger root) {
      root.setLevel(Level.WARN);
    }
  }
}
