package io.pika.manager.rest.data;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.CommandsAnswer;
import io.pika.core.rpc.CommandsOrder;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes Redis commands to a gateway, for the data browser and the console's command line. It needs the operator role, which could also
 * set the table's password.
 */
public final class DataApi {
  public static final String QUERY = "/api/v1/tables/{table}/query";

  private static final int MAX_BODY_BYTES = 2 << 20;
  private static final int MAX_COMMANDS = 1000;
  private static final int MAX_AUDITED_NAMES = 8;
  /** Longer than the gateway's own limit, and shorter than the console's. */
  private static final Duration TIMEOUT = Duration.ofSeconds(28);
  private static final Duration READS_AUDITED_EVERY = Duration.ofMinutes(10);
  /** A gateway's limit on its answer. */
  private static final long ANSWER_BYTES = 2 << 20;
  /** A body is held as JSON, as a tree and as a message. */
  private static final int PER_BODY_BYTE = 8;

  /** Of this size, every tenant's minimum is one request with a small body. */
  private final TenantMemory memory = new TenantMemory(33 * ANSWER_BYTES);
  private final Cache<String, Boolean> auditedReaders = CacheBuilder.newBuilder().maximumSize(10_000)
      .expireAfterWrite(READS_AUDITED_EVERY).build();

  private enum Access {
    READ, WRITE
  }

  public List<Route> routes() {
    return List.of(Route.post(QUERY, Role.OPERATOR, call -> run(call, Access.READ)).forTenants(),
        Route.post("/api/v1/tables/{table}/commands", Role.OPERATOR, call -> run(call, Access.WRITE))
            .forTenants());
  }

  private void run(Call call, Access access) throws InterruptedException {
    call.allowQuery();
    TableRecord table = Lookup.table(call);
    try (Charge charge = memory.open(call.caller().tenant(), Holder.NOT_EVICTABLE)) {
      if (!charge.tryReserve(ANSWER_BYTES + PER_BODY_BYTE * bodyBytes(call), () -> {})) {
        call.answerHeader("Retry-After", "1");
        throw new ApiError(429, "too_many_requests", "too many commands are running",
            "try again in a second");
      }
      CommandsOrder order = parse(call.body(MAX_BODY_BYTES)).setTable(table.id())
          .setReadOnly(access == Access.READ)
          .setAddress(call.caller().address()).build();
      if (!order.getAsOf().isEmpty()
          && call.term().state().config().featureLevel() < FeatureLevel.SAFEGUARDS) {
        // An older gateway would ignore the time.
        throw ApiError.badRequest("invalid_field", "asOf needs feature level 3",
            "run ./pika upgrade finalize");
      }
      int gateway = gateway(call.term());
      audit(call, table, order);
      answer(call, call.term().orders().question(gateway, Order.newBuilder().setCommands(order), TIMEOUT));
    }
  }

  /** The most that the body can have. */
  private static long bodyBytes(Call call) {
    String length = call.header("Content-Length");
    return length != null && length.matches("\\d{1,9}")
        ? Math.min(Long.parseLong(length), MAX_BODY_BYTES)
        : MAX_BODY_BYTES;
  }

  private static CommandsOrder.Builder parse(JsonFields body) {
    List<List<String>> commands = body.listsOfTexts("commands");
    CommandsOrder.Builder order = CommandsOrder.newBuilder().setBase64(body.flag("base64", false))
        .setTransaction(body.flag("transaction", false))
        .setAsOf(Objects.requireNonNullElse(body.optionalText("asOf"), ""));
    body.end();
    if (commands.isEmpty() || commands.size() > MAX_COMMANDS || commands.stream().anyMatch(List::isEmpty)) {
      throw ApiError.badRequest("invalid_field",
          "give 1 to " + MAX_COMMANDS + " commands, none of them empty",
          "for example [[\"GET\", \"key\"]]");
    }
    for (List<String> words : commands) {
      order.addCommandsBuilder().addAllArguments(
          words.stream().map(word -> order.getBase64() ? decode(word) : ByteString.copyFromUtf8(word))
              .toList());
    }
    return order;
  }

  private static ByteString decode(String base64) {
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException invalid) {
      throw ApiError.badRequest("invalid_field", "with base64, every argument must be in Base64", "");
    }
  }

  private static int gateway(Term term) {
    return term.state().nodes().stream().map(NodeRecord::info)
        .filter(node -> node.acceptsClients() && term.serverless().status(node.id()).isReady())
        .min(Comparator.comparing((NodeInfo node) -> !node.has(NodeRole.GATEWAY))).map(NodeInfo::id)
        .orElseThrow(
            () -> new ApiError(503, "no_gateway", "no gateway or data node is ready", "see pika status"));
  }

  /** Before the commands run, and without their arguments. Browsing makes many requests, so a reader is recorded only now and then. */
  private void audit(Call call, TableRecord table, CommandsOrder order) throws InterruptedException {
    String reader = call.caller().key() + " " + table.id();
    if (order.getReadOnly() && auditedReaders.getIfPresent(reader) != null) {
      return;
    }
    String names = order.getCommandsList().stream().map(command -> command.getArguments(0).toStringUtf8())
        .map(name -> name.matches("[A-Za-z._]{1,24}") ? name.toUpperCase(Locale.ROOT) : "?").distinct()
        .limit(MAX_AUDITED_NAMES).collect(Collectors.joining(", "));
    StateChanges.decide(call, new Request.Note(order.getReadOnly() ? "read-data" : "run-commands",
        "table " + table.name(), "sent " + names));
    auditedReaders.put(reader, true);
  }

  private static void answer(Call call, @Nullable OrderAnswer answer) {
    if (answer == null) {
      throw new ApiError(504, "timeout", "the gateway did not answer; the commands may have run", "");
    }
    if (!answer.hasCommands()) {
      throw new ApiError(503, "node_refused", answer.getRefusal(),
          "upgrade the gateway if it runs an older version");
    }
    CommandsAnswer commands = answer.getCommands();
    if (commands.getTooLarge()) {
      throw new ApiError(413, "reply_too_large", commands.getError(), "");
    }
    if (!commands.getError().isEmpty()) {
      throw ApiError.badRequest("commands_failed", commands.getError(), "");
    }
    // Written here instead of after the handler, so that the answer is charged until the client has taken it.
    try {
      OutputStream out = call.answerStream("application/json");
      out.write("{\"results\":".getBytes(StandardCharsets.US_ASCII));
      commands.getResults().writeTo(out);
      out.write('}');
    } catch (IOException _) {
      // The client has left.
    }
  }
}
