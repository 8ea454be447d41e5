package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Contents;
import io.pika.core.rpc.BackupProto.ContentsPage;
import io.pika.core.rpc.BackupProto.Copy;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The list of a backup's copies, of which one page is in memory. A name is a hash, and its first digits select the page. One thread. */
final class ContentsPages {
  private static final Pattern FILE = Pattern.compile("[0-9a-f]{8}[0-9a-f-]{28}(\\..*)?");

  private final BlockStore blocks;
  private final Contents contents;
  private final Map<String, Copy> byName = new HashMap<>();
  private int loaded = -1;

  ContentsPages(BlockStore blocks, Contents contents) throws StorageException {
    if (contents.getVersion() != Series.VERSION) {
      throw StorageException.broken("backup " + contents.getBackup() + " has format version "
          + contents.getVersion() + "; upgrade this node");
    }
    this.blocks = blocks;
    this.contents = contents;
  }

  /** How the files of an object's copies start. */
  static String nameOf(String original) {
    return UUID.nameUUIDFromBytes(original.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Does not decrease with the name. */
  static int pageOf(String name, int pages) {
    return (int) ((Long.parseLong(name, 0, 8, 16) * pages) >>> 32);
  }

  /** How the keys of an attempt's pages and manifest start. */
  static String stem(Contents contents) {
    return new BackupPrefix(contents.getBackup()).image() + contents.getAttempt();
  }

  static String key(Contents contents, int page) {
    return stem(contents) + "-" + page + ".contents";
  }

  /** In ascending order of names. */
  List<Copy> read(int page) throws StorageException {
    return blocks.readMessage(Block.BACKUP, key(contents, page), ContentsPage.parser()).getCopiesList();
  }

  /** The backup's copy with this name, or with the name that a file starts with. */
  @Nullable
  Copy find(String nameOrFile) throws StorageException {
    if (!FILE.matcher(nameOrFile).matches()) {
      return null;
    }
    int page = pageOf(nameOrFile, contents.getPages());
    if (page != loaded) {
      List<Copy> copies = read(page);
      byName.clear();
      copies.forEach(copy -> byName.put(nameIn(copy.getFile()), copy));
      loaded = page;
    }
    return byName.get(nameIn(nameOrFile));
  }

  private static String nameIn(String file) {
    return file.split("\\.", 2)[0];
  }
}
