package io.pika.node.coordinator;

import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.Transaction;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a transaction runs: a command, a script, or the commands of a MULTI.
 *
 * @param keys the declared and watched keys. The body may use others
 * @param body may run several times
 * @param refusal words a participant's refusal as the same request would in one slot
 * @param length long if the request alone shows that it must not run on an event loop
 * @param script a hash of the script or function that it calls; 0 if it is no such call
 */
public record Procedure(List<byte[]> keys, List<Transaction.Watched> watched, Function<KeySpace, Reply> body,
    UnaryOperator<Reply.Err> refusal, RunLength length, int script) {
  private static final int MAX_SHORT_BYTES = 256 << 10;

  /** A short one that is no script. */
  public Procedure(List<byte[]> keys, List<Transaction.Watched> watched, Function<KeySpace, Reply> body,
      UnaryOperator<Reply.Err> refusal) {
    this(keys, watched, body, refusal, RunLength.SHORT, 0);
  }

  /**
   * Parses a request, which must be on the heap.
   *
   * @throws IllegalArgumentException it does not run on keys
   */
  public static Procedure parse(Request request, SlotJob.Finder handlers) {
    if (request.command() != Command.EXEC) {
      KeyHandler handler = handlers.find(request);
      return new Procedure(keysOf(request).toList(), List.of(),
          keys -> handler.run(new Args(request, 1), keys), error -> error,
          request.mayTakeLong() ? RunLength.LONG : bySize(request), scriptOf(request));
    }
    Transaction transaction = Transaction.parse(request, handlers);
    List<byte[]> keys = Stream.concat(transaction.steps().stream().flatMap(step -> keysOf(step.request())),
        transaction.watched().stream().map(Transaction.Watched::key)).toList();
    return new Procedure(keys, transaction.watched(), transaction::runSteps,
        error -> error.code().equals("ERR") ? error : Transaction.aborted(error),
        transaction.mayTakeLong() ? RunLength.LONG : bySize(request), 0);
  }

  /** A refused procedure leaves no writes. */
  Reply runOn(KeySpace space) {
    KeySpace.Savepoint start = space.savepoint();
    try {
      return body.apply(space);
    } catch (RefusalException refused) {
      start.takeBack();
      return refused.reply();
    }
  }

  private static RunLength bySize(Request request) {
    return request.rawLength() > MAX_SHORT_BYTES ? RunLength.LONG : RunLength.SHORT;
  }

  private static int scriptOf(Request request) {
    return switch (request.command()) {
      case PKRUNAS -> scriptOf(Transaction.parse(request.arg(3)));
      case EVAL, EVAL_RO, EVALSHA, EVALSHA_RO, FCALL, FCALL_RO -> Arrays.hashCode(request.arg(1));
      case null, default -> 0;
    };
  }

  private static Stream<byte[]> keysOf(Request request) {
    return request.command() == Command.PKRUNAS
        ? keysOf(Transaction.parse(request.arg(3)))
        : Arrays.stream(KeyFinder.keyPositions(request)).mapToObj(request::arg);
  }
}
