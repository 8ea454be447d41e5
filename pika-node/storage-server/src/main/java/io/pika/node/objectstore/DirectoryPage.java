package io.pika.node.objectstore;

import java.io.IOException;
import java.nio.file.LinkOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects one page of a directory store's keys. It visits the tree in key order, and stops when the page is full. */
final class DirectoryPage {
  private final OpenDirectory root;
  private final SortedNames names;
  private final int limit;
  private final List<String> keys = new ArrayList<>();

  private DirectoryPage(OpenDirectory root, SortedNames names, int limit) {
    this.root = root;
    this.names = names;
    this.limit = limit;
  }

  static List<String> read(OpenDirectory root, SortedNames names, String prefix, String after, int limit)
      throws IOException {
    DirectoryPage page = new DirectoryPage(root, names, limit);
    page.visit(prefix, after);
    return List.copyOf(page.keys);
  }

  /** Reads each subdirectory only as far as its first file. */
  static List<String> directories(OpenDirectory root, String prefix) throws IOException {
    List<String> directories = new ArrayList<>();
    root.anyName(prefix, name -> {
      BasicFileAttributes file = find(root, prefix + name);
      if (file != null && file.isDirectory() && hasFile(root, prefix + name + "/")) {
        directories.add(prefix + name + "/");
      }
      return false;
    });
    return directories.stream().sorted().toList();
  }

  private static boolean hasFile(OpenDirectory root, String directory) throws IOException {
    return root.anyName(directory, name -> {
      BasicFileAttributes file = find(root, directory + name);
      return file != null && (!file.isDirectory() || hasFile(root, directory + name + "/"));
    });
  }

  private void visit(String directory, String afterKey) throws IOException {
    boolean inside = afterKey.startsWith(directory);
    if (!inside && afterKey.compareTo(directory) > 0) {
      return;
    }
    String after = inside ? afterKey.substring(directory.length()) : "";
    // The keys in subdirectory "a" follow the file "a-1", so a subdirectory waits here until its turn.
    NavigableSet<String> waiting = subdirectoriesAt(directory, after);
    for (boolean more = true; more && !isFull();) {
      NameWindow.Batch batch = names.next(root, directory, after);
      for (String name : batch.names()) {
        while (!isFull() && !waiting.isEmpty() && waiting.first().compareTo(name) < 0) {
          visit(directory + waiting.removeFirst(), afterKey);
        }
        if (isFull()) {
          return;
        }
        BasicFileAttributes file = find(root, directory + name);
        if (file != null && file.isDirectory()) {
          waiting.add(name + "/");
        } else if (file != null) {
          keys.add(directory + name);
        }
        after = name;
      }
      more = !batch.last();
    }
    while (!isFull() && !waiting.isEmpty()) {
      visit(directory + waiting.removeFirst(), afterKey);
    }
  }

  /** The subdirectories whose name is not above {@code after}, although their keys may be. */
  private NavigableSet<String> subdirectoriesAt(String directory, String after) throws IOException {
    NavigableSet<String> found = new TreeSet<>();
    String segment = after.indexOf('/') < 0 ? after : after.substring(0, after.indexOf('/'));
    for (int end = 1; end <= segment.length(); end++) {
      String name = segment.substring(0, end);
      if ((end == segment.length() || segment.charAt(end) < '/') && ObjectKeys.isValid(name)) {
        BasicFileAttributes file = find(root, directory + name);
        if (file != null && file.isDirectory()) {
          found.add(name + "/");
        }
      }
    }
    return found;
  }

  private static @Nullable BasicFileAttributes find(OpenDirectory root, String path) throws IOException {
    return path.equals(DirectoryObjectStore.INCOMING) ? null : root.find(path, LinkOption.NOFOLLOW_LINKS);
  }

  private boolean isFull() { return keys.size() >= limit; }
}
