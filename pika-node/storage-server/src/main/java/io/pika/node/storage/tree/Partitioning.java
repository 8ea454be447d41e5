package io.pika.node.storage.tree;

/**
 * The sizes of partitioned layers and of their merges. None is part of the format.
 *
 * @param stepBytes the raw input of one merge job. A larger merge takes several steps, and writes a partitioned layer
 * @param stepPacks how many packs of one input a step may pass, including those that it does not read
 * @param packBytes the raw size of a pack
 * @param fanOut the children of a tree page
 */
public record Partitioning(long stepBytes, int stepPacks, int packBytes, int fanOut) {
  public static final Partitioning DEFAULT = new Partitioning(128 << 20, 64, 8 << 20, 128);
}
