package io.pika.cli.command.data;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that connect to a table as a Redis client. */
final class LoginOptions {
  @Option(names = "--user", paramLabel = "NAME", description = "ACL user. Default: the default user, with the table's password.")
  @Nullable String user;

  @Option(names = "--password-file", paramLabel = "FILE", description = "File that contains the password. Default: PIKA_TABLE_PASSWORD, then a prompt.")
  @Nullable Path passwordFile;

  @Option(names = "--node", paramLabel = "ADDRESS", description = "Connect to this node without contacting the manager: redis://host:port, or rediss:// for TLS.")
  @Nullable String node;
}
