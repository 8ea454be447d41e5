package io.pika.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to start a copy of a node's directory at another address. Slots with one replica are served without a lease, so nothing would stop
 * the original from serving them too. The same directory cannot run twice because it is locked, nor can the same address.
 *
 * <p>The file {@code location} has three lines: the format version, the directory's inode and the peer address of the last start.
 */
final class CopyGuard {
  private static final Logger LOG = LoggerFactory.getLogger(CopyGuard.class);
  private static final String VERSION = "1";

  private CopyGuard() {}

  /** Call it with the directory locked. */
  static void check(Path directory, String address) throws StartException, IOException {
    Path file = directory.resolve("location");
    String inode = Files.getAttribute(directory, "unix:ino").toString();
    List<String> last = Files.exists(file)
        ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
        : List.of();
    if (!last.isEmpty() && last.getFirst().matches("\\d+") && !last.getFirst().equals(VERSION)) {
      throw new StartException(ExitCode.DIRECTORY,
          file + " has format " + last.getFirst() + "; start a newer version");
    }
    if (last.size() == 3 && !last.get(1).equals(inode) && !last.get(2).equals(address)) {
      throw new StartException(ExitCode.DIRECTORY, directory + " was copied from the node at " + last.get(2)
          + ", which may still serve the same slots. Stop that node permanently, delete " + file
          + " and start again");
    }
    List<String> now = List.of(VERSION, inode, address);
    if (!now.equals(last)) {
      write(file, now);
    }
  }

  /** A node with a full disk must still start and serve reads. */
  private static void write(Path file, List<String> lines) {
    try {
      Files.move(Files.write(file.resolveSibling("location.tmp"), lines), file,
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      LOG.warn("cannot write {}: {}", file, failure.getMessage());
    }
  }
}
