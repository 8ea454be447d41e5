package io.pika.node.settings;

/** Whether the disk cache holds the objects of a directory store. */
public enum DirectoryCaching {
  AUTO, ALWAYS, NEVER
}
