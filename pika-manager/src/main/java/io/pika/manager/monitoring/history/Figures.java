package io.pika.manager.monitoring.history;

import io.pika.manager.control.Activity;

/** One look at a node, a table or the cluster. NaN: there is no such figure of it, or it is not known. */
record Figures(Activity activity, double memory, double disk, double connections, double keys,
    ComputeFigures compute) {
  Figures(Activity activity, double memory, double disk, double connections, double keys) {
    this(activity, memory, disk, connections, keys, ComputeFigures.NONE);
  }

  /** The gauges of both together; the activity stays as it is. */
  Figures plus(Figures other) {
    return new Figures(activity, memory + other.memory, disk + other.disk, connections + other.connections,
        keys + other.keys);
  }
}
