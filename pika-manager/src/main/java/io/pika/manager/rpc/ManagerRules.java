package io.pika.manager.rpc;

import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.pika.core.grpc.CallerCheck;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.grpc.ComputeRules;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.HotKey;
import io.pika.core.rpc.KeyServiceGrpc;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.rpc.NodeProfileEntry;
import io.pika.core.rpc.NodeWord;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.RegisterRequest;
import io.pika.core.rpc.SlowCommand;
import io.pika.core.rpc.TableLoad;
import io.pika.core.rpc.TableSize;
import io.pika.manager.control.Term;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** What compute nodes may ask of the manager and tell it. Every method that is not listed here is denied. */
final class ManagerRules {
  private final String secret;
  private final Supplier<Term> terms;
  private final RefusalCounters refusals;
  private final UsedTickets tickets = new UsedTickets();

  /** The supplier throws UNAVAILABLE while this manager does not lead. */
  ManagerRules(String secret, Supplier<Term> terms, RefusalCounters refusals) {
    this.secret = secret;
    this.terms = terms;
    this.refusals = refusals;
  }

  ServerInterceptor check() {
    ComputeRules<ManagerCaller> rules = new ComputeRules<ManagerCaller>()
        .filter(NodeDirectoryGrpc.getRegisterMethod(), this::register)
        .filter(NodeDirectoryGrpc.getHeartbeatMethod(), ManagerRules::heartbeat)
        .filter(NodeDirectoryGrpc.getAttendMethod(), ManagerRules::attend)
        .allow(NodeDirectoryGrpc.getWatchTopologyMethod(),
            (caller, request) -> caller.is(request.getNodeId()))
        .allow(KeyServiceGrpc.getGetTableKeysMethod(),
            (caller, request) -> request.getTable() == ComputeCaller.WARM_UP_TABLE
                || caller.runs(request.getTable()))
        .allow(NodeDirectoryGrpc.getGetStoredBytesMethod(),
            (caller, request) -> caller.is(request.getNodeId())
                && request.getTablesList().stream().allMatch(caller::runs))
        // The service ignores a report on a table that the node does not run.
        .allow(NodeDirectoryGrpc.getReportComputeMethod(), (caller, report) -> caller.is(report.getNodeId()));
    return new CallerCheck<>(secret, this::authenticate, rules, refusals);
  }

  private Optional<ManagerCaller> authenticate(String text) {
    return ComputeTicket.verify(secret, text).map(ticket -> new ManagerCaller(terms, 0, ticket))
        .or(() -> new ComputeKeys(secret, terms.get().state().cluster().clusterId()).verify(text)
            .map(credential -> new ManagerCaller(terms, credential.node(), null)));
  }

  /** Trusted processes send the cluster secret to service ports, so a compute node must not announce one. */
  private Optional<RegisterRequest> register(ManagerCaller caller, RegisterRequest request) {
    ComputeTicket ticket = caller.ticket();
    NodeProfileEntry compute = NodeProfileEntry.newBuilder().setName(request.getProfile().getName())
        .setRevision(request.getProfile().getRevision()).setHost(request.getProfile().getHost())
        .addRoles(NodeRole.COMPUTE.word()).build();
    if (ticket == null || request.getNodeId() != 0 || !request.getProfile().equals(compute)) {
      return Optional.empty();
    }
    Optional<RegisterRequest> redeemed = tickets.redeem(ticket, request, terms.get(),
        System.currentTimeMillis());
    if (redeemed.isEmpty()) {
      refusals.of(RefusalCounters.Reason.CREDENTIAL).increment();
      throw Status.PERMISSION_DENIED
          .withDescription("the compute ticket is used, expired or older than this manager's election;"
              + " issue a new one, on a machine with a synchronized clock")
          .asRuntimeException();
    }
    return redeemed;
  }

  /** Figures of other tables are dropped, not refused: a heartbeat can cross the suspend of a table. */
  private static Optional<HeartbeatRequest> heartbeat(ManagerCaller caller, HeartbeatRequest request) {
    if (!caller.is(request.getNodeId())) {
      return Optional.empty();
    }
    HeartbeatRequest.Builder own = request.toBuilder().clearHeldWork().clearReplicas().clearLetGo()
        .clearWalGroups()
        .clearStorage().clearSizes();
    own.addAllSizes(ofOwnTables(caller, request.getSizesList(), TableSize::getTable));
    own.getLoadBuilder().clearTables()
        .addAllTables(ofOwnTables(caller, request.getLoad().getTablesList(), TableLoad::getTable));
    return Optional.of(own.build());
  }

  private static Optional<NodeWord> attend(ManagerCaller caller, NodeWord word) {
    if (!word.hasAnswer()) {
      return caller.is(word.getGreeting().getNodeId()) ? Optional.of(word) : Optional.empty();
    }
    OrderAnswer answer = word.getAnswer();
    OrderAnswer.Builder own = answer.toBuilder().clearAnswer();
    if (answer.hasHotKeys()) {
      own.getHotKeysBuilder()
          .addAllKeys(ofOwnTables(caller, answer.getHotKeys().getKeysList(), HotKey::getTable));
    } else if (answer.hasSlowLog()) {
      own.getSlowLogBuilder()
          .addAllCommands(ofOwnTables(caller, answer.getSlowLog().getCommandsList(), SlowCommand::getTable));
    } else if (answer.hasBigKeys()) {
      own.setBigKeys(answer.getBigKeys());
    }
    return Optional.of(NodeWord.newBuilder().setAnswer(own).build());
  }

  private static <T> List<T> ofOwnTables(ManagerCaller caller, List<T> entries, ToIntFunction<T> table) {
    return entries.stream().filter(entry -> caller.runs(table.applyAsInt(entry))).toList();
  }
}
