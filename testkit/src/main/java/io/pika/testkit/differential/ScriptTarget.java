package io.pika.testkit.differential;

import java.util.List;
import java.util.stream.Stream;

/** Sends each command as a script that declares no keys. */
public record ScriptTarget(Target server) implements Target {
  private static final Call SCRIPT = Call.of("EVAL", "return redis.pcall(unpack(ARGV))", "0");

  @Override
  public List<byte[]> run(int protocol, List<Call> calls) {
    return server.run(protocol, calls.stream().map(ScriptTarget::inScript).toList());
  }

  private static Call inScript(Call call) {
    return new Call(Stream.concat(SCRIPT.arguments().stream(), call.arguments().stream()).toList());
  }

  @Override
  public void close() {
    server.close();
  }
}
