package io.pika.node.wal.disk;

import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.state.WalFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.FileUtils;

/**
 * A member's snapshots: {@code sm/snapshot-INDEX/} holds a state file, its base, and every segment with untrimmed records. A snapshot is
 * built and synced as a draft, then published by a rename. Ratis receives a leader's snapshot in {@code tmp/} and swaps it for all of
 * {@code sm/}.
 */
public final class SnapshotFiles {
  private static final String STATE = "state";

  private final Path root;
  private final Path published;
  private final Path draft;
  private final Path received;

  /** @param root Ratis's storage directory of the group */
  public SnapshotFiles(Path root) {
    this.root = root;
    published = root.resolve("sm");
    draft = root.resolve("draft");
    received = root.resolve("tmp");
  }

  /** Cleans up after a crash, which may have come between the two renames of Ratis's swap. */
  public void recover() throws IOException {
    for (Path replaced : Directories.list(root, "sm\\.tmp.*").reversed()) {
      if (Files.exists(published)) {
        FileUtils.deleteFully(replaced);
      } else {
        Files.move(replaced, published);
      }
    }
    discardReceived();
  }

  public Optional<WalSnapshot> readLatest() throws IOException {
    List<Path> all = all();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Directories.sync(root);
    return Optional.of(WalFormat.decodeSnapshot(Files.readAllBytes(all.getLast().resolve(STATE))));
  }

  public Path directory(long index) {
    return published.resolve("snapshot-" + HexFormat.of().toHexDigits(index));
  }

  /** The files that Ratis sends to a follower. */
  public SnapshotInfo describe(WalSnapshot snapshot) {
    Stream<String> segments = snapshot.getSegmentsList().stream()
        .map(each -> SegmentFiles.name(each.getTable(), each.getStart()));
    Stream<String> state = snapshot.hasBaseIndex()
        ? Stream.of(STATE, baseName(snapshot.getBaseIndex()))
        : Stream.of(STATE);
    List<FileInfo> files = Stream.concat(state, segments)
        .map(name -> new FileInfo(directory(snapshot.getIndex()).resolve(name), null)).toList();
    return new FileListSnapshotInfo(files, snapshot.getTerm(), snapshot.getIndex());
  }

  /** An empty directory for the segments. */
  public Path beginDraft() throws IOException {
    FileUtils.deleteFully(draft);
    return Files.createDirectory(draft);
  }

  /** Empty if the snapshot has no base. */
  public static WalSnapshot readBase(WalSnapshot snapshot, Path directory) throws IOException {
    return snapshot.hasBaseIndex()
        ? WalFormat.decodeSnapshot(Files.readAllBytes(directory.resolve(baseName(snapshot.getBaseIndex()))))
        : WalSnapshot.getDefaultInstance();
  }

  /** Shares the latest snapshot's base with the draft. Returns false if that has another, as after a draft that was not published. */
  public boolean linkBase(long baseIndex) throws IOException {
    List<Path> all = all();
    String name = baseName(baseIndex);
    if (all.isEmpty() || !Files.exists(all.getLast().resolve(name))) {
      return false;
    }
    Files.createLink(draft.resolve(name), all.getLast().resolve(name));
    return true;
  }

  public void writeBase(WalSnapshot base) throws IOException {
    Files.write(draft.resolve(baseName(base.getBaseIndex())), WalFormat.encodeSnapshot(base));
  }

  private static String baseName(long index) {
    return "base-" + index;
  }

  public void finishDraft(WalSnapshot snapshot) throws IOException {
    Files.write(draft.resolve(STATE), WalFormat.encodeSnapshot(snapshot));
    Directories.syncTree(draft);
  }

  public void publishDraft(long index) throws IOException {
    Files.move(draft, directory(index), StandardCopyOption.ATOMIC_MOVE);
    Directories.sync(published);
    // Ratis renames its configuration file into place without syncing the directory, and is about to purge the entry it came from.
    Directories.sync(root.resolve("current"));
  }

  public void deleteBefore(long index) throws IOException {
    for (Path each : all()) {
      if (each.compareTo(directory(index)) < 0) {
        FileUtils.deleteFully(each);
      }
    }
  }

  /** Ratis does not sync what it receives. */
  public void syncReceived() throws IOException {
    Directories.syncTree(received);
  }

  /** Ratis does not delete the remains of an interrupted transfer. */
  public void discardReceived() throws IOException {
    FileUtils.deleteFully(received);
  }

  private List<Path> all() throws IOException {
    return Directories.list(published, "snapshot-[0-9a-f]{16}");
  }
}
