package io.pika.node.wal.disk;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Guards the files in which Ratis stores a member's vote and configuration. If a write fails, as on a full disk, Ratis still renames the
 * empty file over the old one, and continues with the new value in memory. So each version is checked before the member acts on it, and
 * is kept under a second name, which takes no space. Thread-safe.
 */
public final class RaftMetadata {
  private static final Duration MAX_WRITE_WAIT = Duration.ofSeconds(2);
  private static final Duration WRITE_POLL = Duration.ofMillis(5);

  private final MemberDirectory member;
  private final Path vote;
  private final Path configuration;
  private final BooleanSupplier keepsLinks;

  private interface Check {
    boolean accepts(byte[] content) throws IOException;
  }

  /** Links are not kept while a rollback is possible, since an earlier release would let them go stale. */
  public RaftMetadata(MemberDirectory member, BooleanSupplier keepsLinks) {
    this.member = member;
    this.vote = member.voteFile();
    this.configuration = withSuffix(vote, ".conf");
    this.keepsLinks = keepsLinks;
  }

  /** Undoes a failed write, before Ratis opens the directory. */
  public synchronized void repair() throws IOException {
    for (Path file : List.of(vote, configuration)) {
      if (isEmpty(file) && Files.exists(kept(file))) {
        Files.move(kept(file), file, StandardCopyOption.ATOMIC_MOVE);
      }
      if (Files.exists(file) && !isEmpty(file)) {
        confirm(file, _ -> true);
      }
    }
    if (isEmpty(vote) && !member.hasJoined() && member.id().isFounder()
        && Directories.list(member.raft().resolve("current"), ".*").equals(List.of(vote))) {
      Files.delete(vote); // its very first write failed
    }
  }

  /** Returns when the vote of this term, or of a later one, is durable. */
  public void confirmVote(long term) throws IOException {
    awaitWrite(term);
    confirm(vote, content -> termOf(content) >= term);
  }

  /** A candidate raises its term before it writes it, under a lock that Ratis does not expose. */
  private void awaitWrite(long term) throws IOException {
    long deadline = System.nanoTime() + MAX_WRITE_WAIT.toNanos();
    try {
      while (!isEmpty(vote) && termOf(Files.readAllBytes(vote)) < term && System.nanoTime() - deadline < 0) {
        Thread.sleep(WRITE_POLL);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + vote);
    }
  }

  /** -1 if the content is incomplete. */
  static long termOf(byte[] content) throws IOException {
    Properties stored = new Properties();
    stored.load(new ByteArrayInputStream(content));
    return stored.containsKey("votedFor") ? Long.parseLong(stored.getProperty("term", "-1")) : -1;
  }

  /** Returns when the configuration of this log index, or a later one, is durable. */
  public void confirmConfiguration(long index) throws IOException {
    confirm(configuration,
        content -> content.length > 0 && LogEntryProto.parseFrom(content).getIndex() >= index);
  }

  /** Checks the link instead of the file, which Ratis may replace meanwhile. */
  private synchronized void confirm(Path file, Check check) throws IOException {
    Path link = withSuffix(file, ".next");
    Files.deleteIfExists(link);
    boolean keep = keepsLinks.getAsBoolean()
        && !(Files.exists(kept(file)) && Files.isSameFile(file, kept(file)));
    if (!check.accepts(Files.readAllBytes(keep ? Files.createLink(link, file) : file))) {
      throw new IOException(file + " could not be written; the disk may be full");
    }
    if (keep) {
      Files.move(link, kept(file), StandardCopyOption.ATOMIC_MOVE);
    }
    member.syncVote();
  }

  private static boolean isEmpty(Path file) throws IOException {
    return Files.exists(file) && Files.size(file) == 0;
  }

  private static Path kept(Path file) {
    return withSuffix(file, ".last");
  }

  private static Path withSuffix(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }
}
