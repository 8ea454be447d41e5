package io.pika.node.backup;

import java.util.UUID;

/** Names the objects of one backup. Names are random, so repeated and concurrent attempts never collide. */
record BackupPrefix(String id) {
  String root() {
    return "backups/data/" + id + "/";
  }

  String image() {
    return root() + "image/";
  }

  String newPack() {
    return newImageObject("pack");
  }

  String newImageObject(String extension) {
    return image() + UUID.randomUUID() + "." + extension;
  }

  String newArchiveObject(String extension) {
    return root() + "archive/" + UUID.randomUUID() + "." + extension;
  }
}
