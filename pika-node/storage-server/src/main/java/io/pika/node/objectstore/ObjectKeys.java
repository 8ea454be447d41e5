package io.pika.node.objectstore;

import java.util.stream.Stream;

/** Admits only keys that mean the same in a directory and in a bucket. */
final class ObjectKeys {
  private ObjectKeys() {}

  static boolean isValid(String key) {
    return key.chars().noneMatch(Character::isISOControl)
        && Stream.of(key.split("/", -1))
            .noneMatch(part -> part.isEmpty() || part.equals(".") || part.equals(".."));
  }

  static String checkKey(String key) {
    if (!isValid(key) || key.startsWith(".")) {
      throw new IllegalArgumentException("invalid object key '" + key + "'");
    }
    return key;
  }

  static String checkPrefix(String prefix) {
    if (prefix.endsWith("/")) {
      checkKey(prefix.substring(0, prefix.length() - 1));
    } else if (!prefix.isEmpty()) {
      throw new IllegalArgumentException("object prefix '" + prefix + "' does not end in a slash");
    }
    return prefix;
  }
}
