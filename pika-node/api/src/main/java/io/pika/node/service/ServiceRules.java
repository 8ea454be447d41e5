package io.pika.node.service;

import io.grpc.ServerInterceptor;
import io.pika.core.grpc.CallerCheck;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.grpc.ComputeRules;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.model.Table;
import io.pika.core.rpc.ReadsProto.PinRequest;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalServiceGrpc;
import io.pika.core.topology.Topology;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** What compute nodes may ask of WAL and storage servers. Every method that is not listed here is denied. */
public final class ServiceRules {
  private final CallerCheck<ServiceCaller> callers;

  /**
   * The authenticated client of an append stream.
   *
   * @param computeNode 0 for a process that holds the cluster secret
   * @param check for each request; throws a StatusRuntimeException to refuse it
   */
  public record WalCaller(int computeNode, BooleanSupplier isReleased,
      UnaryOperator<WalExecuteRequest> check) {}

  public ServiceRules(String secret, String clusterId, Topology topology, RefusalCounters refusals) {
    ComputeKeys keys = new ComputeKeys(secret, clusterId);
    ComputeRules<ServiceCaller> rules = new ComputeRules<ServiceCaller>()
        .allow(WalServiceGrpc.getExecuteMethod(), ServiceRules::mayExecute)
        .allow(WalServiceGrpc.getReadMethod(), (caller, request) -> caller.runs(request.getTable()))
        .allow(WalServiceGrpc.getFollowMethod(), (caller, request) -> caller.runs(request.getTable()))
        .allow(StorageReadsGrpc.getReadMethod(),
            (caller, request) -> !request.hasHeader() || mayRead(caller, request.getHeader().getTable()))
        .filter(StorageReadsGrpc.getPinMethod(), ServiceRules::ownPin)
        .allow(StorageReadsGrpc.getGetHotSetMethod(),
            (caller, request) -> mayRead(caller, request.getTable()))
        .allow(StorageReadsGrpc.getSaveHotSetMethod(),
            (caller, request) -> maySaveHotSet(caller, request.getTable()));
    callers = new CallerCheck<>(secret,
        text -> keys.verify(text).map(credential -> new ServiceCaller(credential, topology)), rules,
        refusals);
  }

  ServerInterceptor interceptor() {
    return callers;
  }

  /** Applies the rules of gRPC's Execute to an append stream. Throws a StatusRuntimeException for an invalid credential. */
  public WalCaller admitToWal(String credential) {
    return callers.computeCaller(credential)
        .map(caller -> new WalCaller(caller.credential().node(), caller::isReleased,
            callers.check(caller, WalServiceGrpc.getExecuteMethod())))
        .orElseGet(() -> new WalCaller(0, () -> false, UnaryOperator.identity()));
  }

  /** A node can move only its own pins. */
  private static Optional<PinRequest> ownPin(ServiceCaller caller, PinRequest request) {
    PinRequest.Builder own = request.toBuilder().setNode(caller.credential().node());
    request.getOthersMap().keySet().stream().filter(table -> !caller.runs(table)).forEach(own::removeOthers);
    return mayRead(caller, request.getTable()) ? Optional.of(own.build()) : Optional.empty();
  }

  private static boolean maySaveHotSet(ServiceCaller caller, int id) {
    Table table = caller.topology().table(id);
    return caller.runs(id)
        && (table == null || !table.layout().followers().contains(caller.credential().node()));
  }

  private static boolean mayRead(ServiceCaller caller, int table) {
    return table == ComputeCaller.WARM_UP_TABLE || caller.runs(table);
  }

  private static boolean mayExecute(ServiceCaller caller, WalExecuteRequest request) {
    WalCommand command = request.getCommand();
    return switch (command.getOperationCase()) {
      case FENCE, APPEND, FRAGMENT, RELEASE ->
        caller.mayWrite(command.getTable(), request.getGroup(), command.getWriter());
      case EXTENT -> mayRead(caller, command.getTable());
      case TRIM, DROP, DROP_UNUSED, SEED, RESUME, OPERATION_NOT_SET -> false;
    };
  }
}
