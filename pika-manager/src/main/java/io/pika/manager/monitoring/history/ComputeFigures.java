package io.pika.manager.monitoring.history;

import io.pika.manager.jobs.scaling.CapacityReports;
import io.pika.manager.plan.scaling.ComputeLoad;
import io.pika.manager.state.table.TableRecord;

/** The {@link Series} that only serverless tables have. NaN: there is no such figure. */
record ComputeFigures(double capacity, double load, double readers, double writers) {
  static final ComputeFigures NONE = new ComputeFigures(Double.NaN, Double.NaN, Double.NaN, Double.NaN);

  static ComputeFigures of(CapacityReports reports, TableRecord table) {
    ComputeLoad load = reports.load(table);
    int halfUnits = table.asServerless().scaling().desired().halfUnits();
    int nodes = load.readers().size() + load.writers().size();
    return new ComputeFigures(halfUnits == 0 ? Double.NaN : nodes * halfUnits / 2.0, load.demandUnits(),
        load.readers().size(), load.writers().size());
  }
}
