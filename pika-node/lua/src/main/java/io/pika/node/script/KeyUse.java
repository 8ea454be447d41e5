package io.pika.node.script;

import io.pika.node.lua.KeyFlow;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import java.util.Arrays;
import java.util.List;

/** Which keys a script or library may touch, as far as its source shows. */
public enum KeyUse {
  /** Only those that its caller declares. */
  DECLARED, ANY;

  /** Enough further arguments to reach the next key of any command that takes a list of keys. */
  private static final int VARIADIC_ARGUMENTS = 3;

  static KeyUse of(KeyFlow flow) {
    return flow.callSites().filter(sites -> sites.stream().allMatch(KeyUse::usesDeclaredKeys)).isPresent()
        ? DECLARED
        : ANY;
  }

  private static boolean usesDeclaredKeys(KeyFlow.CallSite site) {
    List<Boolean> declared = site.declaredKeys();
    String[] words = new String[1 + declared.size() + (site.variadic() ? VARIADIC_ARGUMENTS : 0)];
    Arrays.fill(words, "");
    words[0] = site.command();
    Request shape = Request.of(words);
    Command command = shape.command();
    if (command == null || command.scope() == Scope.TABLE || command == Command.INFO
        || command.has(Flag.MOVABLEKEYS)
        || !command.subCommands().isEmpty()) {
      return false;
    }
    return Arrays.stream(KeyFinder.keyPositions(shape)).allMatch(position -> position <= declared.size()
        ? declared.get(position - 1)
        : site.variadic() && declared.getLast());
  }
}
