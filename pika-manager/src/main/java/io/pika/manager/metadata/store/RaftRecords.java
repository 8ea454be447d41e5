package io.pika.manager.metadata.store;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The eighth element of a raft table's range. The feature level versions it.
 *
 * <pre>{"group":[id, createdVersion, [members]], "pending":[nodes], "next":[id, createdVersion, [members]], "closed":true}</pre>
 */
final class RaftRecords {
  private RaftRecords() {}

  static void write(RaftPlacement placement, ObjectNode json) {
    write(placement.group(), json.putArray("group"));
    placement.pending().forEach(node -> json.withArrayProperty("pending").add(node));
    if (placement.next() != null) {
      write(placement.next(), json.put("closed", placement.closed()).putArray("next"));
    }
  }

  private static void write(RaftGroup group, ArrayNode json) {
    group.members().forEach(json.add(group.id()).add(group.createdVersion()).addArray()::add);
  }

  static RaftPlacement placement(JsonNode json) {
    return new RaftPlacement(group(json.get("group")), Records.numbers(json.path("pending")),
        json.has("next") ? group(json.get("next")) : null, json.path("closed").asBoolean(false));
  }

  private static RaftGroup group(JsonNode json) {
    return new RaftGroup(json.get(0).asInt(), json.get(1).asLong(), Records.numbers(json.get(2)));
  }
}
