package io.pika.tests.bench.apps;

import io.pika.tests.bench.load.Template;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What each connection sends before it waits for the replies. Commands use the syntax of {@link Template}. */
public record Traffic(List<Template> batch, int connections) {
  public static final int VALUE_BYTES = 100;
  private static final int PIPELINE = 16;
  private static final int CONNECTIONS = 50;

  /** 50 connections with pipelines of 16, which repeat the commands. */
  public static Traffic pipelined(String... commands) {
    return pipelined(VALUE_BYTES, commands);
  }

  public static Traffic pipelined(int valueBytes, String... commands) {
    return new Traffic(IntStream.range(0, PIPELINE)
        .mapToObj(i -> Template.of(commands[i % commands.length], valueBytes)).toList(), CONNECTIONS);
  }

  /** 50 connections without pipelining. */
  public static Traffic concurrent(String command) {
    return new Traffic(List.of(Template.of(command, VALUE_BYTES)), CONNECTIONS);
  }

  /** One connection, so that the rate is the inverse of the latency. */
  public static Traffic serial(String... commands) {
    return new Traffic(Stream.of(commands).map(command -> Template.of(command, VALUE_BYTES)).toList(), 1);
  }
}
