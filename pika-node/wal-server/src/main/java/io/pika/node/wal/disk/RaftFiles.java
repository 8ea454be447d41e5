package io.pika.node.wal.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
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
    List<LogSegmentPath> segments = Directories
        .list(member.raft().resolve("current"), "log_(\\d+-|inprogress_)\\d+").stream()
        .map(LogSegmentPath::matchLogSegment).sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
        .toList();
    try {
      for (LogSegmentPath segment : segments) {
        LogSegment.readSegmentFile(segment.getPath().toFile(), segment.getStartEnd(), SizeInBytes.ONE_MB,
            CorruptionPolicy.EXCEPTION, null, entries);
      }
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  /** Makes a directory that holds only a snapshot the sole voter of its group. The vote file comes last: until then it is no member. */
  public static void makeSoleVoter(MemberDirectory member, TermIndex snapshot) throws IOException {
    Path current = member.raft().resolve("current");
    RaftPeer self = RaftPeer.newBuilder().setId(member.id().toString()).build();
    Files.write(current.resolve("raft-meta.conf"),
        LogEntryProto.newBuilder().setTerm(snapshot.getTerm()).setIndex(snapshot.getIndex())
            .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(self.getRaftPeerProto()))
            .build()
            .toByteArray());
    Path vote = Files.writeString(current.resolve("raft-meta.tmp"),
        "term=" + snapshot.getTerm() + "\nvotedFor=\n");
    Directories.syncTree(member.path());
    Directories.sync(member.wal());
    Files.move(vote, member.voteFile(), StandardCopyOption.ATOMIC_MOVE);
    member.syncVote();
  }
}
