package io.pika.node.wal.disk;

import io.pika.core.journal.DirectoryDisk;
import io.pika.core.model.WalGroup;
import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.util.FileUtils;

/**
 * The directory of one raft member, {@code wal/group-G-member-ID}. The identity is in the name, so it is lost together with the log. An empty
 * marker file beside the WAL directory records that the node has been in the group, and must not act as a founder again.
 */
public record MemberDirectory(Path wal, int group, MemberId id) {
  /** The member that this node has on disk, if any. */
  public static Optional<MemberDirectory> find(Path wal, int group, int node) throws IOException {
    for (Path each : Directories.list(wal, prefix(group) + node + "-[0-9a-f]+")) {
      MemberDirectory found = new MemberDirectory(wal, group,
          MemberId.parse(each.getFileName().toString().substring(prefix(group).length())));
      if (!Files.notExists(found.voteFile())) {
        return Optional.of(found);
      }
      found.delete();
    }
    return Optional.empty();
  }

  /** Chooses the identity of a member that starts with an empty log. */
  public static MemberDirectory fresh(Path wal, WalGroup group, int node) {
    MemberDirectory founder = new MemberDirectory(wal, group.id(), MemberId.founder(node));
    if (group.founders().contains(node) && Files.notExists(founder.marker())) {
      return founder;
    }
    return new MemberDirectory(wal, group.id(),
        new MemberId(node, new SecureRandom().nextLong(1, Long.MAX_VALUE)));
  }

  public Path path() {
    return wal.resolve(prefix(group) + id);
  }

  public UUID groupUuid() {
    return new UUID(0, group);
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

  private Path voteFile() {
    return raft().resolve("current/raft-meta");
  }

  private Path marker() {
    return wal.resolveSibling(wal.getFileName() + "-group-" + group + "-node-" + id.node() + ".joined");
  }

  private static String prefix(int group) {
    return "group-" + group + "-member-";
  }
}
