package io.pika.cli.command.process;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.text.SecretText;
import io.pika.proxy.peer.ClusterSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "compute-ticket", mixinStandardHelpOptions = true, description = {
    "Print a ticket with which one compute node can register.",
    "It is valid once, for 10 minutes, and until another manager is elected. The local provisioner issues its own tickets."}, footer = {
        "", "Example:", "  (umask 077; ./pika compute-ticket --cluster-secret-file cluster.secret > ticket)"})
public final class ComputeTicketCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Option(names = "--cluster-secret-file", paramLabel = "FILE", required = true, description = "File with the cluster secret. The compute node must not be able to read it.") private Path secretFile = Path
      .of("");

  public ComputeTicketCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException {
    String secret = SecretText.read(secretFile);
    if (secret.length() < ClusterSecret.MIN_BYTES) {
      throw new IOException(secretFile + " holds no cluster secret, which has at least "
          + ClusterSecret.MIN_BYTES + " characters");
    }
    surroundings.screen().say(ComputeTicket.issue(secret, System.currentTimeMillis()));
    return ExitCode.OK;
  }
}
