package io.pika.node.search.schema;

import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.apache.lucene.util.VectorUtil;
import tools.jackson.databind.JsonNode;

/**
 * The attributes of a vector field. Vectors are indexed as 32-bit floats, and with length 1 for the cosine metric.
 *
 * @param effort EF_RUNTIME: how much of an approximate index a query reads
 * @param links M, which only FT.INFO shows
 * @param buildEffort EF_CONSTRUCTION, which only FT.INFO shows
 */
public record VectorSpec(Algorithm algorithm, Encoding encoding, int dimensions, Metric metric, int effort,
    long links, long buildEffort) {
  public static final int DEFAULT_EFFORT = 10;
  private static final int DEFAULT_LINKS = 16;
  private static final int DEFAULT_BUILD_EFFORT = 200;
  private static final int MAX_DIMENSIONS = 8192;

  /** HNSW selects the approximate index, which is an inverted file. */
  public enum Algorithm {
    FLAT, HNSW
  }

  /** How clients send a component. */
  public enum Encoding {
    FLOAT32(4), FLOAT64(8), FLOAT16(2), BFLOAT16(2), INT8(1), UINT8(1);

    private final int bytes;

    Encoding(int bytes) {
      this.bytes = bytes;
    }
  }

  /** L2 is the squared distance. The others are one minus the product. */
  public enum Metric {
    L2, IP, COSINE
  }

  static VectorSpec parse(Args field) {
    Algorithm algorithm = Syntax.choice(Algorithm.class, "vector algorithm", field.takeText());
    Encoding encoding = null;
    Metric metric = null;
    long dimensions = 0;
    long effort = DEFAULT_EFFORT;
    long links = DEFAULT_LINKS;
    long buildEffort = DEFAULT_BUILD_EFFORT;
    for (Args args = Syntax.counted(field); args.hasNext();) {
      String name = args.takeUpper();
      switch (name) {
        case "TYPE" -> encoding = Syntax.choice(Encoding.class, "vector type", args.takeText());
        case "DISTANCE_METRIC" -> metric = Syntax.choice(Metric.class, "distance metric", args.takeText());
        case "DIM" -> dimensions = args.takeLong(1, MAX_DIMENSIONS,
            Reply.error("ERR DIM must be from 1 to " + MAX_DIMENSIONS));
        case "EF_RUNTIME" -> effort = args.takeLong(1, Integer.MAX_VALUE, Reply.NOT_AN_INTEGER);
        // They size Redis's structures in memory, and clients send them by default.
        case "M" -> links = (long) args.takeDouble();
        case "EF_CONSTRUCTION" -> buildEffort = (long) args.takeDouble();
        case "EPSILON", "INITIAL_CAP", "BLOCK_SIZE" -> args.takeDouble();
        default -> throw Syntax.unsupported("vector attribute", name);
      }
    }
    if (encoding == null || metric == null || dimensions == 0) {
      throw new RefusalException("ERR a vector field needs TYPE, DIM and DISTANCE_METRIC");
    }
    return new VectorSpec(algorithm, encoding, (int) dimensions, metric, (int) effort, links, buildEffort);
  }

  public float[] fromBlob(byte[] blob) {
    if (blob.length != dimensions * encoding.bytes) {
      throw new RefusalException(
          "ERR vector blob size (" + blob.length + ") does not match the index's expected size ("
              + dimensions * encoding.bytes + ")");
    }
    ByteBuffer in = ByteBuffer.wrap(blob).order(ByteOrder.LITTLE_ENDIAN);
    float[] vector = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = switch (encoding) {
        case FLOAT32 -> in.getFloat();
        case FLOAT64 -> (float) in.getDouble();
        case FLOAT16 -> Float.float16ToFloat(in.getShort());
        case BFLOAT16 -> Float.intBitsToFloat(in.getShort() << Short.SIZE);
        case INT8 -> in.get();
        case UINT8 -> in.get() & 0xff;
      };
    }
    return prepared(vector);
  }

  public float[] fromJson(List<JsonNode> numbers) {
    boolean isIntegral = encoding == Encoding.INT8 || encoding == Encoding.UINT8;
    if (numbers.size() != dimensions
        || !numbers.stream().allMatch(isIntegral ? JsonNode::isIntegralNumber : JsonNode::isNumber)) {
      throw new RefusalException(
          "ERR expected one array of " + dimensions + (isIntegral ? " integers" : " numbers"));
    }
    float[] vector = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      // As in Redis, an integer that is out of range keeps its lowest byte.
      vector[i] = switch (encoding) {
        case INT8 -> numbers.get(i).numberValue().byteValue();
        case UINT8 -> Byte.toUnsignedInt(numbers.get(i).numberValue().byteValue());
        case FLOAT32, FLOAT64, FLOAT16, BFLOAT16 -> (float) numbers.get(i).doubleValue();
      };
    }
    return prepared(vector);
  }

  private float[] prepared(float[] vector) {
    double squares = 0;
    for (float component : vector) {
      if (!Float.isFinite(component)) {
        throw new RefusalException("ERR a vector has a component that is not finite");
      }
      squares += (double) component * component;
    }
    double length = Math.sqrt(squares);
    for (int i = 0; metric == Metric.COSINE && length > 0 && i < dimensions; i++) {
      vector[i] = (float) (vector[i] / length);
    }
    return vector;
  }

  public float distance(float[] one, float[] other) {
    return metric == Metric.L2
        ? VectorUtil.squareDistance(one, other)
        : 1 - VectorUtil.dotProduct(one, other);
  }
}
