package io.pika.node.backup;

import io.pika.core.encryption.KeyId;
import io.pika.core.rpc.BackupProto.Contents;
import io.pika.core.rpc.BackupProto.Copy;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.codec.BlockHeader;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups that share copies of a table's packs and deltas. Each attempt of a backup is a member, which lists the copies that it needs.
 * The lists are not encrypted, so a backup can be deleted after its key. Thread-safe.
 *
 * <pre>
 * backups/data/SERIES/copies/NAME.WRITER.pack   | the original's bytes | CRC32C u32 of the key and those bytes |
 * backups/data/SERIES/members/ID.ATTEMPT        Contents
 * backups/data/ID/image/ATTEMPT-PAGE.contents   ContentsPage
 * backups/data/ID/series/SERIES                 written before a member and deleted after it
 * </pre>
 *
 * A backup joins and then checks that the member whose copies it takes over still exists. A deletion removes its member and then reads the
 * others. So at least one sees the other. A copy's name includes the backup that wrote it, so a late delete cannot hit a newer copy.
 */
final class Series {
  static final int VERSION = 1;
  static final int PAGE_KEYS = 1000;
  private static final Logger LOG = LoggerFactory.getLogger(Series.class);

  private final BlockStore blocks;
  private final String id;
  private final String copies;
  private final String members;

  Series(BlockStore blocks, String id) {
    this.blocks = blocks;
    this.id = id;
    copies = new BackupPrefix(id).root() + "copies/";
    members = new BackupPrefix(id).root() + "members/";
  }

  String keyOf(Copy copy) {
    return copies + copy.getFile();
  }

  private String keyOf(Contents member) {
    return members + member.getBackup() + "." + member.getAttempt();
  }

  private static String links(String backup) {
    return new BackupPrefix(backup).root() + "series/";
  }

  /** To be called after the pages are written, and before the first copy. */
  void join(Contents member) throws StorageException {
    blocks.putUnencrypted(Block.BACKUP, links(member.getBackup()) + id, Contents.getDefaultInstance());
    blocks.putUnencrypted(Block.BACKUP, keyOf(member), member);
  }

  void checkJoined(Contents member) throws StorageException {
    if (!blocks.readMessage(Block.BACKUP, keyOf(member), Contents.parser()).equals(member)) {
      throw Block.damaged(keyOf(member), "it does not match its backup");
    }
  }

  /** The ids of the finished and unfinished backups, oldest first. */
  List<String> backups() throws StorageException {
    return blocks.listKeys(members).stream().map(key -> key.substring(members.length()).split("\\.", 2)[0])
        .distinct().toList();
  }

  /** Stores the original's content with a checksum. */
  void write(Copy copy, Spool original) throws StorageException {
    try (Spool stored = blocks.newSpool()) {
      stored.expect((long) original.size() + Integer.BYTES);
      stored.write(original.content());
      stored.writeInt(checksum(copy, original.content()));
      blocks.upload(keyOf(copy), stored.content());
    }
  }

  private int checksum(Copy copy, ByteBuffer content) {
    CRC32C crc = new CRC32C();
    crc.update(keyOf(copy).getBytes(StandardCharsets.UTF_8));
    crc.update(content.duplicate());
    return (int) crc.getValue();
  }

  /** Downloads a member's copies and checks their checksums and keys, except the first bytes, which an earlier attempt has checked. */
  void verify(Contents member, long verifiedBytes, Progress progress) throws StorageException {
    checkJoined(member);
    progress.expect(member.getBytes());
    ContentsPages pages = new ContentsPages(blocks, member);
    long end = 0;
    for (int page = 0; page < member.getPages(); page++) {
      for (Copy copy : pages.read(page)) {
        end += copy.getBytes();
        if (end > verifiedBytes) {
          verify(copy);
        }
        progress.advance(copy.getBytes());
      }
    }
  }

  private void verify(Copy copy) throws StorageException {
    try (Spool stored = blocks.newSpool()) {
      blocks.download(keyOf(copy), copy.getBytes(), stored);
      ByteBuffer content = stored.content();
      int length = content.limit() - Integer.BYTES;
      if (checksum(copy, content.slice(0, length)) != content.getInt(length)) {
        throw Block.damaged(keyOf(copy), "wrong checksum");
      }
      Optional<KeyId> key = BlockHeader.keyOf(content);
      if (key.isPresent()) {
        var _ = blocks.keys().forReading(key.get());
      }
    }
  }

  /** Checks that a member and all its copies exist. */
  void checkComplete(Contents member) throws StorageException {
    checkJoined(member);
    ContentsPages pages = new ContentsPages(blocks, member);
    Stored stored = new Stored();
    for (int page = 0; page < member.getPages(); page++) {
      for (Copy copy : pages.read(page)) {
        if (!stored.has(copy)) {
          throw missing(copy);
        }
      }
    }
  }

  StorageException missing(Copy copy) {
    return StorageException.of(ObjectStoreException.notFound(blocks.location(), keyOf(copy)));
  }

  /** Tells which copies exist, from one page of a listing at a time. They must be asked for in ascending order. One thread. */
  final class Stored {
    private List<String> page = List.of();
    private boolean isLastPage;

    boolean has(Copy copy) throws StorageException {
      String key = keyOf(copy);
      if (!isLastPage && (page.isEmpty() || page.getLast().compareTo(key) < 0)) {
        page = blocks.listKeys(copies, key.substring(0, key.length() - 1), PAGE_KEYS);
        isLastPage = page.size() < PAGE_KEYS;
      }
      return Collections.binarySearch(page, key) >= 0;
    }
  }

  /**
   * Removes a backup's members from the series that it has joined, and deletes the copies that no other member needs.
   *
   * @param kept the attempt that was published, if any
   */
  static void leaveAll(BlockStore blocks, String backup, @Nullable Contents kept) throws StorageException {
    for (String link : blocks.listKeys(links(backup))) {
      Series series = new Series(blocks, link.substring(links(backup).length()));
      for (String member : blocks.listKeys(series.members)) {
        if (member.startsWith(series.members + backup + ".")
            && (kept == null || !member.equals(series.keyOf(kept)))) {
          blocks.delete(member);
        }
      }
      series.sweep();
      if (kept == null || !kept.getSeries().equals(series.id)) {
        blocks.delete(link);
      }
    }
  }

  /** Lists copies before members, because a member exists before its copies. */
  private void sweep() throws StorageException {
    List<String> page = blocks.listKeys(copies, "", PAGE_KEYS);
    while (!page.isEmpty()) {
      blocks.deleteAll(unused(page));
      page = page.size() < PAGE_KEYS ? List.of() : blocks.listKeys(copies, page.getLast(), PAGE_KEYS);
    }
  }

  private List<String> unused(List<String> keys) throws StorageException {
    List<String> current = blocks.listKeys(members);
    // A listing is not atomic: it could miss both a backup that joins and the one that it builds on.
    if (!current.equals(blocks.listKeys(members))) {
      throw StorageException.unavailable("the backups under " + members + " changed during a deletion");
    }
    Set<String> unused = new TreeSet<>(keys);
    try {
      for (int i = current.size() - 1; i >= 0 && !unused.isEmpty(); i--) {
        Contents member = blocks.readMessage(Block.BACKUP, current.get(i), Contents.parser());
        if (!blocks.listKeys(links(member.getBackup())).contains(links(member.getBackup()) + id)) {
          // An earlier release has deleted that backup, or it was not copied to this store with the series.
          continue;
        }
        ContentsPages pages = new ContentsPages(blocks, member);
        for (String key : List.copyOf(unused)) {
          Copy copy = pages.find(key.substring(copies.length()));
          if (copy != null && keyOf(copy).equals(key)) {
            unused.remove(key);
          }
        }
      }
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      // That backup is damaged or being deleted. Its deletion sweeps again.
      LOG.warn("Unused objects may remain under {}: {}", copies, e.getMessage());
      return List.of();
    }
    return List.copyOf(unused);
  }
}
