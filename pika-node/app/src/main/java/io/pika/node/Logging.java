package io.pika.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import io.pika.core.logging.RepeatedWarnings;
import io.pika.core.settings.Settings;
import io.pika.node.settings.NodeSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** What the process says goes to the console; whoever started it keeps it. */
final class Logging {
  private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} - %msg%n%ex";

  private Logging() {}

  static void configure(Settings settings) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    context.addTurboFilter(new RepeatedWarnings());
    EncoderBase<ILoggingEvent> encoder = switch (settings.get(NodeSettings.LOG_FORMAT)) {
      case JSON -> {
        JsonEncoder json = new JsonEncoder();
        json.setWithFormattedMessage(true);
        yield json;
      }
      case TEXT -> {
        PatternLayoutEncoder text = new PatternLayoutEncoder();
        text.setPattern(PATTERN);
        yield text;
      }
    };
    encoder.setContext(context);
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setEncoder(encoder);
    console.start();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(console);
    root.setLevel(Level.WARN);
    // Ratis warns at every retry; the WAL server logs leader changes and failures once.
    context.getLogger("org.apache.ratis").setLevel(Level.OFF);
    // gRPC logs through java.util.logging, with a stack trace for each lookup of a restarting peer's name.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    context.getLogger("io.grpc.internal.ManagedChannelImpl").setLevel(Level.ERROR);
    // Of the manager in a standalone server.
    context.getLogger("audit").setLevel(Level.INFO);
    ch.qos.logback.classic.Logger own = context.getLogger("io.pika");
    own.setLevel(level(settings.get(NodeSettings.LOGLEVEL)));
    settings.onChange(NodeSettings.LOGLEVEL, chosen -> own.setLevel(level(chosen)));
  }

  private static Level level(NodeSettings.LogLevel chosen) {
    return switch (chosen) {
      case DEBUG -> Level.TRACE;
      case VERBOSE -> Level.DEBUG;
      case NOTICE -> Level.INFO;
      case WARNING -> Level.WARN;
    };
  }
}
