package io.pika.node.engine.executor;

import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.store.Prefetch;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Support;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Which keys of its slot a task looks up, of commands that say so at known places. For reading ahead only. */
final class KeyLookup {
  /** Of one command; the others wait one by one. */
  private static final int MOST = 1024;
  /** It need not look at any. */
  private static final int MOST_OF_A_SCRIPT = 16;
  /** What value there was does not matter to them, but for some of their options. */
  static final Set<Command> OVERWRITING = EnumSet.of(Command.SET, Command.SETEX, Command.PSETEX,
      Command.MSET, Command.DEL, Command.UNLINK);
  /** They need only the head of an entry. */
  private static final Set<Command> INSPECTING = EnumSet.of(Command.EXISTS, Command.TOUCH, Command.TYPE,
      Command.TTL, Command.PTTL, Command.EXPIRETIME, Command.PEXPIRETIME);

  private KeyLookup() {}

  /** See {@link Prefetch#add}. */
  interface Keys {
    void add(int table, int slot, byte[] key, boolean isRead, List<byte[]> elements);
  }

  /** Only a remote store keeps the length of a value with its head. */
  static void tell(SlotTask task, boolean isRemote, Keys keys) {
    Request request = task.request();
    Command command = request.command();
    if (!(task.job() instanceof KeyHandler) || command == null) {
      return;
    }
    boolean isRead = command == Command.STRLEN
        ? !isRemote
        : !OVERWRITING.contains(command) && !INSPECTING.contains(command);
    if (command.onlyKey() > 0) {
      keys.add(task.table(), task.slot(), request.arg(command.onlyKey()), isRead,
          ElementLookup.names(command, request));
    } else if (command.spec().group() == Group.SCRIPTS) {
      int[] positions = KeyFinder.keyPositions(request);
      for (int i = 0; i < Math.min(positions.length, MOST_OF_A_SCRIPT); i++) {
        keys.add(task.table(), task.slot(), request.arg(positions[i]), true, List.of());
      }
    } else if (command.support() == Support.SPLIT) {
      int step = command == Command.MSET ? 2 : 1;
      for (int i = 1; i + step <= request.size() && i <= MOST * step; i += step) {
        keys.add(task.table(), task.slot(), request.arg(i), isRead, List.of());
      }
    }
  }
}
