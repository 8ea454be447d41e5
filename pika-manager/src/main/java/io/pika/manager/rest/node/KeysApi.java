package io.pika.manager.rest.node;

import com.google.protobuf.ByteString;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.BigKey;
import io.pika.core.rpc.BigKeysOrder;
import io.pika.core.rpc.HotKey;
import io.pika.core.rpc.HotKeysOrder;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keys that are asked for most, and the largest ones, as the nodes that lead them know them. Names of keys are data: a viewer is told
 * where such keys are, how busy and how large, and not what they are called.
 */
public final class KeysApi {
  private static final int USUAL_KEYS = 100;
  private static final int MOST_KEYS = 1000;

  private record OfNode<K>(int node, K key) {}

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/nodes/{node}/hot-keys", Role.VIEWER, KeysApi::hotOfNode),
        Route.get("/api/v1/tables/{table}/hot-keys", Role.VIEWER, KeysApi::hotOfTable),
        Route.get("/api/v1/tables/{table}/big-keys", Role.VIEWER, KeysApi::big).forTenants());
  }

  private static void hotOfNode(Call call) throws InterruptedException {
    int limit = limit(call);
    int node = NodesApi.find(call).id();
    OrderAnswer answer = NodeQueries.one(call.term(), node, hot(HotKeysOrder.newBuilder(), limit));
    answerHot(call, Map.of(node, answer), limit, List.of());
  }

  private static void hotOfTable(Call call) throws InterruptedException {
    int limit = limit(call);
    TableRecord table = Lookup.table(call);
    NodeQueries.Answers answers = NodeQueries.all(call.term(), leaders(table),
        hot(HotKeysOrder.newBuilder().setTable(table.id()), limit));
    answerHot(call, answers.byNode(), limit, answers.silent());
  }

  private static Order hot(HotKeysOrder.Builder which, int limit) {
    return Order.newBuilder().setHotKeys(which.setLimit(limit)).build();
  }

  private static void answerHot(Call call, Map<Integer, OrderAnswer> answers, int limit,
      List<Integer> silent) {
    List<OfNode<HotKey>> keys = new ArrayList<>();
    answers.forEach(
        (node, answer) -> answer.getHotKeys().getKeysList()
            .forEach(key -> keys.add(new OfNode<>(node, key))));
    keys.sort(Comparator.comparingDouble((OfNode<HotKey> each) -> perSecond(each.key)).reversed());
    ObjectNode json = Call.object();
    ArrayNode list = json.putArray("keys");
    keys.stream().limit(limit).forEach(each -> {
      HotKey key = each.key;
      TableRecord table = call.term().state().table(key.getTable());
      ObjectNode entry = list.addObject().put("table", table == null ? "" : table.name())
          .put("slot", key.getSlot()).put("node", each.node)
          .put("operationsPerSecond", Math.round(perSecond(key)))
          .put("readsPerSecond", Math.round(key.getReadsPerSecond()))
          .put("writesPerSecond", Math.round(key.getWritesPerSecond()));
      putName(call, entry, key.getName(), key.getNameBytes());
    });
    finish(call, json, silent);
  }

  private static double perSecond(HotKey key) {
    return key.getReadsPerSecond() + key.getWritesPerSecond();
  }

  private static void big(Call call) throws InterruptedException {
    int limit = limit(call);
    TableRecord table = Lookup.table(call);
    NodeQueries.Answers answers = NodeQueries.all(call.term(), leaders(table), Order.newBuilder()
        .setBigKeys(BigKeysOrder.newBuilder().setTable(table.id()).setLimit(limit)).build());
    List<OfNode<BigKey>> keys = new ArrayList<>();
    answers.byNode().forEach(
        (node, answer) -> answer.getBigKeys().getKeysList()
            .forEach(key -> keys.add(new OfNode<>(node, key))));
    keys.sort(Comparator.comparingLong((OfNode<BigKey> each) -> each.key.getBytes()).reversed());
    ObjectNode json = Call.object();
    ArrayNode list = json.putArray("keys");
    keys.stream().limit(limit).forEach(each -> {
      BigKey key = each.key;
      ObjectNode entry = list.addObject().put("slot", key.getSlot());
      if (!call.caller().isTenant()) {
        entry.put("node", each.node);
      }
      entry.put("type", key.getType()).put("bytes", key.getBytes());
      if (!key.getType().equals("string")) {
        entry.put("elements", key.getElements());
      }
      putName(call, entry, key.getName(), key.getName().size());
    });
    finish(call, json, answers.silent());
  }

  private static int limit(Call call) {
    call.allowQuery("limit");
    return call.query("limit", USUAL_KEYS, 1, MOST_KEYS);
  }

  private static TreeSet<Integer> leaders(TableRecord table) {
    TreeSet<Integer> leaders = new TreeSet<>();
    table.ranges().stream().map(SlotRange::leader).filter(node -> node != 0).forEach(leaders::add);
    return leaders;
  }

  private static void putName(Call call, ObjectNode entry, ByteString name, int bytes) {
    if (call.caller().role().includes(Role.OPERATOR)) {
      String text = Printable.text(name.toByteArray());
      entry.put("key", name.size() < bytes ? text + "... (" + bytes + " bytes)" : text);
    }
  }

  /** What is missing is said: a list without it would look whole. */
  static void finish(Call call, ObjectNode json, List<Integer> silent) {
    if (call.caller().isTenant()) {
      json.put("complete", silent.isEmpty());
    } else {
      silent.forEach(json.putArray("silentNodes")::add);
    }
    call.answer(200, json);
  }
}
