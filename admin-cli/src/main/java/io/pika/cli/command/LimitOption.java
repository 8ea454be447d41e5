package io.pika.cli.command;

import picocli.CommandLine.Option;

/** How much of a list that has no end. */
public final class LimitOption {
  @Option(names = "--limit", paramLabel = "N", defaultValue = "20", description = "Maximum number of entries, 1 to 1000. Default: ${DEFAULT-VALUE}.") private int limit;

  public String query() {
    return "?limit=" + limit;
  }
}
