package io.pika.node.server.auth;

import io.pika.core.bytes.Bytes;
import io.pika.core.topology.Topology;
import io.pika.node.control.barrier.TopologyBarrier;
import io.pika.node.server.auth.LoginNames.Principal;
import io.pika.node.server.auth.PasswordChecks.Candidate;
import io.pika.node.server.auth.PasswordChecks.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Checks logins so that a lagging topology refuses none: clients take WRONGPASS as final. A login that fails waits until the node has
 * caught up with the manager, and is checked again if what it names has changed. Every failure waits, whether the name exists or not, and
 * a login that succeeds never does.
 */
public final class LoginChecks {
  /** A password that is meant for the next SELECT fails here for every connection, which must stay quick without a manager. */
  private static final Duration BEFORE_SELECT_TIMEOUT = Duration.ofMillis(500);

  private final PasswordChecks passwords;
  private final Topology topology;
  private final TopologyBarrier barrier;
  private final Supplier<Duration> timeout;

  /**
   * One login of a connection.
   *
   * @param principals what its user name means in the topology of the moment
   * @param loop the connection's event loop, on which names are resolved and the answer is given
   */
  public record Attempt(Supplier<List<Principal>> principals, Bytes password, String address,
      Executor loop) {}

  /** Told once, on the connection's event loop. */
  public interface Answer {
    /** Gets the principals that were checked last, and the index of the one that fits, or -1. */
    void checked(Verdict verdict, List<Principal> principals, int found);
  }

  private interface Check {
    void run(List<Candidate> candidates, byte[] password, String address, PasswordChecks.Answer answer);
  }

  public LoginChecks(PasswordChecks passwords, Topology topology, TopologyBarrier barrier,
      Supplier<Duration> timeout) {
    this.passwords = passwords;
    this.topology = topology;
    this.barrier = barrier;
    this.timeout = timeout;
  }

  public void check(Attempt attempt, Answer answer) {
    run(attempt, passwords::check, timeout.get(), _ -> Verdict.UNCONFIRMED, answer);
  }

  /** For a password that is kept for the next SELECT if it is refused. Never {@link Verdict#UNCONFIRMED}. */
  public void checkBeforeSelect(Attempt attempt, Answer answer) {
    run(attempt, passwords::check, BEFORE_SELECT_TIMEOUT, UnaryOperator.identity(), answer);
  }

  /** The same with {@link PasswordChecks#checkTentatively}. */
  public void checkTentatively(Attempt attempt, Answer answer) {
    run(attempt, passwords::checkTentatively, BEFORE_SELECT_TIMEOUT, UnaryOperator.identity(), answer);
  }

  /** Runs an action on the loop when the node has caught up, or the time for that is over. */
  public void afterCatchUp(Executor loop, Runnable action) {
    catchUp(loop, timeout.get(), _ -> action.run());
  }

  /** {@code unconfirmed} replaces the verdict of a failure if the node could not catch up. */
  private void run(Attempt attempt, Check check, Duration wait, UnaryOperator<Verdict> unconfirmed,
      Answer answer) {
    long version = topology.version();
    List<Principal> first = attempt.principals.get();
    check.run(candidates(first), attempt.password.array(), attempt.address,
        onLoop(attempt, (verdict, found) -> {
          if (isFinal(verdict)) {
            answer.checked(verdict, first, found);
            return;
          }
          catchUp(attempt.loop, wait, current -> {
            List<Principal> now = topology.version() == version ? first : attempt.principals.get();
            PasswordChecks.Answer conclude = (last, index) -> answer
                .checked(current || isFinal(last) ? last : unconfirmed.apply(last), now, index);
            if (candidates(now).equals(candidates(first))) {
              conclude.checked(verdict, found);
            } else {
              passwords.checkAgain(candidates(now), attempt.password.array(), attempt.address,
                  onLoop(attempt, conclude));
            }
          });
        }));
  }

  private static boolean isFinal(Verdict verdict) {
    return verdict == Verdict.FITS || verdict == Verdict.BUSY;
  }

  private void catchUp(Executor loop, Duration wait, Consumer<Boolean> then) {
    var _ = barrier.await(wait).thenAccept(current -> loop.execute(() -> then.accept(current)));
  }

  private static PasswordChecks.Answer onLoop(Attempt attempt, PasswordChecks.Answer then) {
    return (verdict, found) -> attempt.loop.execute(() -> then.checked(verdict, found));
  }

  private static List<Candidate> candidates(List<Principal> principals) {
    return principals.stream().map(Principal::candidate).toList();
  }
}
