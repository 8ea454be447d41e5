package io.pika.node.quota;

import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.TableTraffic;

/** The unreported usage and the current quotas of a table that has clients on this node. Thread-safe. */
final class TableMeter {
  private static final int MAX_IDLE_REPORTS = 30;

  volatile MeteredTable table;
  volatile Quotas quotas = Quotas.NONE;
  private volatile boolean retired;
  private long requestUnits;
  private long egressBytes;
  private int idleReports;

  TableMeter(MeteredTable table) {
    this.table = table;
  }

  /** False if the meter is retired; the caller then uses its successor. */
  synchronized boolean add(long units, long bytes) {
    requestUnits += units;
    egressBytes += bytes;
    idleReports = 0;
    return !retired;
  }

  /** Takes what was added since the previous call, and retires a meter that has long been idle. */
  synchronized TableTraffic drain() {
    TableTraffic traffic = TableTraffic.newBuilder().setTable(table).setRequestUnits(requestUnits)
        .setEgressBytes(egressBytes).build();
    requestUnits = 0;
    egressBytes = 0;
    retired = ++idleReports > MAX_IDLE_REPORTS;
    return traffic;
  }

  boolean isRetired() { return retired; }
}
