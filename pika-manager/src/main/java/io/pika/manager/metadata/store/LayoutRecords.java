package io.pika.manager.metadata.store;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.core.rpc.ComputeLayoutEntry;
import io.pika.core.rpc.ScalingEntry;
import io.pika.core.topology.LayoutCodec;
import java.util.Base64;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The fields {@code layout} and {@code scaling} of a serverless table's record: topology entries in base64, missing at their defaults. */
final class LayoutRecords {
  private LayoutRecords() {}

  static void put(ObjectNode json, Serverless table) {
    if (!table.layout().equals(ComputeLayout.EMPTY)) {
      json.put("layout", LayoutCodec.encode(table.layout()).toByteArray());
    }
    if (!table.scaling().equals(Scaling.DEFAULT)) {
      json.put("scaling", LayoutCodec.encode(table.scaling()).toByteArray());
    }
  }

  static ComputeLayout layout(JsonNode json) {
    return json.has("layout")
        ? LayoutCodec.decode(parse(json.get("layout"), ComputeLayoutEntry.parser()))
        : ComputeLayout.EMPTY;
  }

  static Scaling scaling(JsonNode json) {
    return json.has("scaling")
        ? LayoutCodec.decode(parse(json.get("scaling"), ScalingEntry.parser()))
        : Scaling.DEFAULT;
  }

  private static <T> T parse(JsonNode field, Parser<T> parser) {
    try {
      return parser.parseFrom(Base64.getDecoder().decode(field.asString()));
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("the metadata store has a damaged table record", damaged);
    }
  }
}
