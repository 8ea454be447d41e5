package io.pika.node.gateway.readrouting;

import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** Which requests a replica may answer: short reads of one slot that depend on nothing but its data. */
public final class ReplicaCommands {
  public static final int LEADER_ONLY = Partitioner.SEVERAL;

  private static final int MAX_REQUEST_BYTES = 64 << 10;
  private static final Set<Command> ALLOWED = EnumSet
      .copyOf(Arrays.stream(Command.values()).filter(ReplicaCommands::isAllowed).toList());

  private ReplicaCommands() {}

  /** HSCAN resumes from a cursor that its node remembers, and SORT_RO reads keys that its arguments do not name. */
  private static boolean isAllowed(Command command) {
    return command.access() == Access.READ && command.scope() == Scope.KEY && !command.spec().mayWrite()
        && command.spec().group() != Group.SCRIPTS && !command.has(Flag.BLOCKING)
        && command != Command.HSCAN && command != Command.SORT_RO;
  }

  public static boolean allows(Request request) {
    Command command = request.command();
    return command != null && ALLOWED.contains(command) && command.spec().hasArity(request.size())
        && request.rawLength() <= MAX_REQUEST_BYTES && !request.mayTakeLong();
  }

  /** The slot of all keys of the request, or {@link #LEADER_ONLY}. */
  public static int slot(Table table, Request request) {
    if (!allows(request)) {
      return LEADER_ONLY;
    }
    int slot = LEADER_ONLY;
    for (int position : KeyFinder.keyPositions(request)) {
      int own = table.slotOf(request.arg(position));
      if (slot != LEADER_ONLY && own != slot) {
        return LEADER_ONLY;
      }
      slot = own;
    }
    return slot;
  }
}
