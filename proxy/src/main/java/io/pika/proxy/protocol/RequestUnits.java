package io.pika.proxy.protocol;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** The cost of a command, as published in docs/usage.md. It depends on the command and its bytes on the wire. A hot path. */
public final class RequestUnits {
  private static final int UNIT_BYTES = 1024;
  private static final int WRITE_WEIGHT = 2;
  private static final int INDEX_ROWS_PER_UNIT = 100;
  private static final Set<Command> WRITES = EnumSet
      .copyOf(Arrays.stream(Command.values()).filter(RequestUnits::writes).toList());
  private static final Set<Command> BILLED_ON_SESSION = EnumSet.of(Command.EXEC, Command.PUBLISH,
      Command.SPUBLISH, Command.PUBSUB,
      Command.SCRIPT, Command.FUNCTION, Command.SCANDB, Command.BGSAVE, Command.SYNC, Command.PKCHANGES);
  private static final Set<Command> POPS = EnumSet.of(Command.LPOP, Command.RPOP, Command.LMPOP,
      Command.LMOVE, Command.RPOPLPUSH,
      Command.ZMPOP);

  private RequestUnits() {}

  private static boolean writes(Command command) {
    return command == Command.XGROUP || (command.spec().mayWrite() && !command.has(Flag.READS));
  }

  /** The cost for so many bytes of request and reply together. */
  public static long of(Command command, long bytes) {
    long blocks = (bytes + UNIT_BYTES - 1) / UNIT_BYTES;
    return WRITES.contains(command) ? WRITE_WEIGHT * blocks : blocks;
  }

  /** What a search costs beside its bytes. */
  public static long ofIndexRows(long rows) {
    return rows / INDEX_ROWS_PER_UNIT;
  }

  /** Logins, health checks and introspection. */
  public static boolean isFree(Command command, int requestBytes) {
    if (command == Command.PING || command == Command.ECHO) {
      return requestBytes <= UNIT_BYTES;
    }
    return command.scope() == Scope.SESSION && !BILLED_ON_SESSION.contains(command);
  }

  /** Whether a nil reply to the command is free. */
  public static boolean isPoll(Command command) {
    return POPS.contains(command) || command.has(Flag.BLOCKING);
  }
}
