package io.pika.node.wal.disk;

import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Reads and writes Ratis's own files while no member runs on them. */
public final class RaftFiles {
  private RaftFiles() {}

  /** Passes on every entry of the log in order, committed or not. The consumer may throw {@link UncheckedIOException}. */
  public static void readLog(MemberDirectory member, Consumer<LogEntryProto> entries) throws IOException {
    try {
      for (Path path : segments(member.raft())) {
        // Ratis deletes an empty open segment here, and returns null for it.
        LogSegmentPath segment = LogSegmentPath.matchLogSegment(path);
        if (segment != null) {
          LogSegment.readSegmentFile(path.toFile(), segment.getStartEnd(), SizeInBytes.ONE_MB,
              CorruptionPolicy.EXCEPTION, null, entries);
        }
      }
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  /** In the order of their entries. It reads only names, so the log may be in use. */
  static List<Path> segments(Path raft) throws IOException {
    return Directories.list(raft.resolve("current"), "log_(\\d+-|inprogress_)\\d+").stream()
        .sorted(Comparator.comparingLong(TornTail::firstIndex)).toList();
  }

  /** The stored term, if the member has led and its stored configuration has no other voter. */
  public static OptionalLong termOfSoleVoter(MemberDirectory member) throws IOException {
    Path configuration = member.raft().resolve("current/raft-meta.conf");
    long term = member.isFormatted() ? RaftMetadata.termOf(Files.readAllBytes(member.voteFile())) : 0;
    return term > 0 && Files.exists(configuration)
        && namesOnly(LogEntryProto.parseFrom(Files.readAllBytes(configuration)), member.id())
            ? OptionalLong.of(term)
            : OptionalLong.empty();
  }

  /** Whether a configuration entry has this voter and no other. */
  public static boolean namesOnly(LogEntryProto entry, MemberId voter) {
    RaftConfigurationProto configuration = entry.getConfigurationEntry();
    return configuration.getOldPeersCount() == 0 && configuration.getPeersCount() == 1
        && configuration.getPeers(0).getId().toStringUtf8().equals(voter.toString());
  }

  /** The configuration entry of a group that has only this member. */
  public static LogEntryProto soleVoterEntry(MemberDirectory member, TermIndex position) {
    RaftPeer self = RaftPeer.newBuilder().setId(member.id().toString()).build();
    return LogEntryProto.newBuilder().setTerm(position.getTerm()).setIndex(position.getIndex())
        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(self.getRaftPeerProto())).build();
  }

  /**
   * Makes a directory whose snapshot or log ends at this position the sole voter of its group. The vote file comes last: until then it is no
   * member.
   */
  public static void makeSoleVoter(MemberDirectory member, TermIndex last) throws IOException {
    Path current = member.raft().resolve("current");
    Files.write(current.resolve("raft-meta.conf"), soleVoterEntry(member, last).toByteArray());
    Path vote = Files.writeString(current.resolve("raft-meta.tmp"),
        "term=" + last.getTerm() + "\nvotedFor=\n");
    Directories.syncTree(member.path());
    Directories.sync(member.wal());
    Files.move(vote, member.voteFile(), StandardCopyOption.ATOMIC_MOVE);
    member.syncVote();
  }
}
