package io.pika.node.service;

import io.grpc.BindableService;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.rpc.HeartbeatRequest;
import java.util.List;

/** A running role of the node process. The methods are called from the heartbeat and admin threads and must not block. */
public interface Role extends MeterBinder, AutoCloseable {
  /** What it serves on service-port. */
  List<BindableService> services();

  /** Adds its status to a heartbeat. */
  void report(HeartbeatRequest.Builder heartbeat);

  /** What an operator should look at, one sentence each. */
  List<String> problems();

  @Override
  void close();
}
