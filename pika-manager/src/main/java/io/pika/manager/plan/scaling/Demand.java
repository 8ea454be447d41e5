package io.pika.manager.plan.scaling;

import java.util.function.DoubleBinaryOperator;

/**
 * What a table asks of its nodes, in capacity units.
 *
 * @param readCpu CPU for reads that readers serve or could serve
 * @param writeCpu CPU for all that needs a writer
 * @param nodeCpu CPU of the busiest node
 * @param nodeCache page cache of the node that needs most
 * @param connections for the table's client connections
 */
public record Demand(double readCpu, double writeCpu, double nodeCpu, double nodeCache, double connections) {
  public static final Demand NONE = new Demand(0, 0, 0, 0, 0);

  public double cpu() {
    return readCpu + writeCpu;
  }

  Demand combine(Demand other, DoubleBinaryOperator operator) {
    return new Demand(operator.applyAsDouble(readCpu, other.readCpu),
        operator.applyAsDouble(writeCpu, other.writeCpu),
        operator.applyAsDouble(nodeCpu, other.nodeCpu), operator.applyAsDouble(nodeCache, other.nodeCache),
        operator.applyAsDouble(connections, other.connections));
  }

  Demand timesCpu(double factor) {
    return new Demand(readCpu * factor, writeCpu * factor, nodeCpu * factor, nodeCache, connections);
  }

  Demand times(double factor) {
    return combine(this, (value, _) -> value * factor);
  }
}
