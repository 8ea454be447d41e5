package io.pika.node.raft;

import io.pika.core.model.RaftGroup;
import io.pika.node.wal.disk.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.util.FileUtils;

/**
 * Where the members keep their logs: {@code raft-ID-VERSION/} in the node's directory, by the group's id and first topology version. A marker file beside each says
 * that this node has voted in the group, and must not do so again with an empty log.
 */
record GroupDirectories(Path root) {
  private static final Pattern NAME = Pattern.compile("raft-(\\d{1,9})-(\\d{1,18})(-group-.*)?");

  Path of(RaftGroup group) {
    return root.resolve("raft-" + group.id() + "-" + group.createdVersion());
  }

  /** Deletes the groups that a topology version would name if they still existed. That version must be on disk. */
  void deleteOthers(Set<Integer> kept, long version) throws IOException {
    for (Path each : Directories.list(root, ".*")) {
      Matcher name = NAME.matcher(each.getFileName().toString());
      if (name.matches() && !kept.contains(Integer.valueOf(name.group(1)))
          && Long.parseLong(name.group(2)) <= version) {
        FileUtils.deleteFully(each);
      }
    }
  }
}
