package io.pika.node.wal.disk;

import io.pika.core.journal.DirectoryDisk;
import io.pika.core.model.WalGroup;
import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.ratis.util.FileUtils;

/**
 * The directory of one raft member, {@code wal/group-G-member-ID}. The identity is in the name, so it is lost together with the log. An empty
 * marker file beside the WAL directory records that the node has been in the group, and must not act as a founder again.
 *
 * @param recovery see {@link WalGroup.Recovery}. Members of different recoveries are in different raft groups
 */
public record MemberDirectory(Path wal, int group, MemberId id, int recovery) {
  private static final Pattern NAME = Pattern.compile("group-\\d+(?:-recovery-(\\d+))?-member-(.*)");

  public MemberDirectory(Path wal, int group, MemberId id) {
    this(wal, group, id, 0);
  }

  /** The member of the latest recovery that this node has on disk, if any. */
  public static Optional<MemberDirectory> find(Path wal, int group, int node) throws IOException {
    return all(wal, group, node).stream().max(Comparator.comparingInt(MemberDirectory::recovery));
  }

  /** Deletes the directories that were left incomplete, and returns the others. */
  public static List<MemberDirectory> all(Path wal, int group, int node) throws IOException {
    List<MemberDirectory> members = new ArrayList<>();
    for (Path each : Directories.list(wal,
        "group-" + group + "(-recovery-\\d+)?-member-" + node + "-[0-9a-f]+")) {
      MatchResult name = NAME.matcher(each.getFileName().toString()).results().findFirst().orElseThrow();
      MemberDirectory found = new MemberDirectory(wal, group, MemberId.parse(name.group(2)),
          name.group(1) == null ? 0 : Integer.parseInt(name.group(1)));
      if (Files.notExists(found.voteFile())) {
        found.delete();
      } else {
        members.add(found);
      }
    }
    return members;
  }

  /** Chooses the identity of a member that starts with an empty log. */
  public static MemberDirectory fresh(Path wal, WalGroup group, int node) {
    int recovery = group.recovery().number();
    MemberDirectory founder = new MemberDirectory(wal, group.id(), MemberId.founder(node));
    if (recovery == 0 && group.founders().contains(node) && Files.notExists(founder.marker())) {
      return founder;
    }
    return new MemberDirectory(wal, group.id(),
        new MemberId(node, new SecureRandom().nextLong(1, Long.MAX_VALUE)), recovery);
  }

  public Path path() {
    return wal.resolve("group-" + group + (recovery == 0 ? "" : "-recovery-" + recovery) + "-member-" + id);
  }

  public UUID groupUuid() {
    return new UUID(recovery, group);
  }

  /** Of a WAL group's {@link SegmentFiles}. */
  public Path records() {
    return path().resolve("records");
  }

  /** Where Ratis keeps the log, the vote and the snapshots. */
  public Path raft() {
    return path().resolve(groupUuid().toString());
  }

  public boolean isFormatted() { return Files.exists(voteFile()); }

  /** Before Ratis opens the log. */
  public void recover() throws IOException {
    DirectoryDisk.at(path());
    TornTail.repair(raft());
  }

  /** After Ratis has formatted the directory, and before the member exchanges any message. */
  public void markJoined() throws IOException {
    for (Path each : List.of(raft().resolve("current"), raft(), path(), wal)) {
      Directories.sync(each);
    }
    Directories.sync(Files.write(marker(), new byte[0]));
    Directories.sync(Objects.requireNonNull(marker().toAbsolutePath().getParent()));
  }

  /** Ratis renames its vote file into place without syncing the directory. */
  public void syncVote() throws IOException {
    Directories.sync(raft().resolve("current"));
  }

  /** The vote goes first, so that a half-deleted directory is never taken for a member. */
  public void delete() throws IOException {
    if (Files.deleteIfExists(voteFile())) {
      syncVote();
    }
    FileUtils.deleteFully(path());
  }

  boolean hasJoined() {
    return Files.exists(marker());
  }

  Path voteFile() {
    return raft().resolve("current/raft-meta");
  }

  private Path marker() {
    return wal.resolveSibling(wal.getFileName() + "-group-" + group + "-node-" + id.node() + ".joined");
  }
}
