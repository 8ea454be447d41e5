package io.pika.node.wal.server;

import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/** How Ratis is configured. The log is synced before every acknowledgement, which is its default. */
final class RaftSettings {
  private static final String[][] SETTINGS = {
      {"rpc.timeout.min", "500ms"},
      {"rpc.timeout.max", "1000ms"},
      {"rpc.first-election.timeout.min", "200ms"},
      {"rpc.first-election.timeout.max", "600ms"},
      // RaftLiveness holds back pre-votes while a leader is merely slow.
      {"leaderelection.pre-vote", "true"},
      // By default, a pause of a minute closes the server.
      {"close.threshold", "3650d"},
      // Without an extra entry per commit, a restarted member learns the commit index from the leader.
      {"log.log-metadata.enabled", "false"},
      {"log.appender.wait-time.min", "0ms"},
      // RaftEndpoint passes on one request at a time, so a follower need not queue them on another thread.
      {"log.append-entries.compose.enabled", "false"},
      // An entry above this limit would depose the leader. The write buffer must be larger still.
      {"log.appender.buffer.byte-limit", "1000KB"},
      {"log.write.buffer.size", "1MB"},
      {"log.appender.snapshot.chunk.size.max", "480KB"},
      {"log.queue.byte-limit", "8MB"},
      {"log.preallocated.size", "256KB"},
      {"log.segment.size.max", "4MB"},
      {"log.segment.cache.num.max", "1"},
      {"log.segment.cache.size.max", "8MB"},
      {"log.purge.upto.snapshot.index", "true"},
      {"log.purge.gap", "1"},
      {"snapshot.trigger-when-stop.enabled", "false"},
      {"write.byte-limit", "16MB"},
      // The state machine recognizes retries itself.
      {"retrycache.expirytime", "2s"},
      // A new member votes only once it is this close to the leader.
      {"staging.catchup.gap", "10"},
      {"staging.timeout", "15s"}};

  private RaftSettings() {}

  /** A group with a single founder elects it sooner after a start, because it usually has no rival. */
  static RaftProperties of(Path directory, int founders) {
    RaftProperties properties = new RaftProperties();
    for (String[] setting : SETTINGS) {
      properties.set("raft.server." + setting[0], setting[1]);
    }
    if (founders == 1) {
      properties.set(RaftServerConfigKeys.Rpc.FIRST_ELECTION_TIMEOUT_MIN_KEY, "50ms");
      properties.set(RaftServerConfigKeys.Rpc.FIRST_ELECTION_TIMEOUT_MAX_KEY, "100ms");
    }
    properties.set(RaftServerConfigKeys.LeaderElection.LEADER_STEP_DOWN_WAIT_TIME_KEY, "1s");
    // Members are added one at a time, but Ratis counts the step from one to two as a majority.
    RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    return properties;
  }
}
