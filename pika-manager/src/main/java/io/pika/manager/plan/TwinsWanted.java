package io.pika.manager.plan;

/**
 * An order to a node: make these slots, which are to come, out of the replicas that you have.
 *
 * @param process of the node
 * @param to inclusive
 * @param closedVersion of the topology by which nobody is served in the slots that they are made of; 0: they are open
 * @param merge run the current phase of the table's merge instead, as of {@code closedVersion}
 */
public record TwinsWanted(int node, long process, int table, int from, int to, long closedVersion,
    boolean merge) {
  public TwinsWanted(int node, long process, int table, int from, int to, long closedVersion) {
    this(node, process, table, from, to, closedVersion, false);
  }
}
