package io.pika.node.script;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;

/** What a script calls out to: the commands of its slot. Called on the script's thread, while the slot is locked. */
public interface ScriptHost {
  /**
   * Runs a command of redis.call. A refusal is the reply, and has changed nothing.
   *
   * @throws NotAllowed it is no command for a script
   */
  Reply run(Request request) throws NotAllowed;

  /** Whether the script looks at a command's reply. */
  enum Result {
    USED, DISCARDED
  }

  /** The same. A reply that is discarded need only tell whether the command failed. */
  default Reply run(Request request, Result result) throws NotAllowed {
    return run(request);
  }

  /** Whether there is such a command, as redis.acl_check_cmd asks. */
  boolean isKnown(Request request);

  /** Whether who runs the script may run a known command, with what arguments it has. */
  boolean mayRun(Request request);

  /** The seed of math.random. A run that is repeated must draw the same numbers. */
  default long seed(long fresh) {
    return fresh;
  }

  /** Whether the run's result is discarded. SCRIPT KILL does not see such a run, because ending it would not end the command. */
  default boolean isDryRun() {
    return false;
  }

  /** Why a command was not run at all. */
  final class NotAllowed extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message with its code */
    public NotAllowed(String message) {
      super(message, null, false, false);
    }

    public String text() {
      return String.valueOf(getMessage());
    }
  }
}
