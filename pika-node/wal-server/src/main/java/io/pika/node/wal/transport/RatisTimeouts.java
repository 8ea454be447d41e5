package io.pika.node.wal.transport;

import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.TimeDuration;

/**
 * Makes a Ratis server take its longest timeout from {@link RaftLiveness}. Ratis reads its settings once and has no extension point for
 * this, so two of its private fields are reached by reflection. Every test that starts a member fails if they change.
 */
final class RatisTimeouts implements DivisionProperties {
  private final RaftServer.Division division;
  private final DivisionProperties configured;
  private final RaftLiveness liveness;

  private RatisTimeouts(RaftServer.Division division, RaftLiveness liveness) {
    this.division = division;
    this.configured = division.properties();
    this.liveness = liveness;
  }

  /** The server must have been started. */
  static void install(RaftServer server, RaftLiveness liveness) {
    try {
      // It deposes a leader after any pause of a second, even if the followers were paused too.
      ((JvmPauseMonitor) field(server, "pauseMonitor").get(server)).stop();
      for (RaftGroupId group : server.getGroupIds()) {
        RaftServer.Division division = server.getDivision(group);
        synchronized (division) {
          field(division, "divisionProperties").set(division, new RatisTimeouts(division, liveness));
        }
      }
    } catch (ReflectiveOperationException | IOException unexpected) {
      throw new IllegalStateException("cannot adjust the timeouts of Ratis", unexpected);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** A leader uses it to check its quorum, and the others as the upper end of their election timeout. */
  @Override
  public TimeDuration maxRpcTimeout() {
    Duration timeout = Duration.ofMillis(configured.maxRpcTimeoutMs());
    Duration extended = extend(timeout);
    return TimeDuration.valueOf(Math.min(extended.toMillis(), Integer.MAX_VALUE / 2), TimeUnit.MILLISECONDS);
  }

  private Duration extend(Duration timeout) {
    if (division.getInfo().isLeader()) {
      return liveness.quorumTimeout(timeout);
    }
    return division.getInfo().isCandidate()
        ? liveness.maxElectionTimeout(timeout)
        : liveness.maxFollowerTimeout(timeout);
  }

  @Override
  public TimeDuration minRpcTimeout() {
    return configured.minRpcTimeout();
  }

  @Override
  public TimeDuration rpcSleepTime() {
    return configured.rpcSleepTime();
  }

  @Override
  public TimeDuration rpcSlownessTimeout() {
    return configured.rpcSlownessTimeout();
  }
}
