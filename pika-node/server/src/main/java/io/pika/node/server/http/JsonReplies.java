package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.pika.core.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/** Writes each RESP2 reply as {@code {"result":…}} or {@code {"error":"…"}}. */
final class JsonReplies {
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final List<String> CHANGE_FIELDS = List.of("cursor", "time", "key", "type", "op", "value",
      "expiresAt", "slot");
  /** A longer string is decoded as it is written. */
  private static final int MAX_COPIED_BYTES = 256 << 10;
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  private final JsonGenerator json;
  private final boolean base64;

  private JsonReplies(JsonGenerator json, boolean base64) {
    this.json = json;
    this.base64 = base64;
  }

  static Bytes of(Batch.Replies replies, boolean base64, int maxBytes) throws HttpError {
    ByteBuf out = Unpooled.buffer((int) Math.min(maxBytes, expectedBytes(replies, base64)), maxBytes);
    try (JsonGenerator json = generator(new ByteBufOutputStream(out))) {
      JsonReplies writer = new JsonReplies(json, base64);
      if (replies.isList()) {
        json.writeStartArray();
        replies.all().forEach(writer::reply);
        json.writeEndArray();
      } else {
        writer.reply(replies.all().getFirst());
      }
    } catch (IndexOutOfBoundsException full) {
      throw tooLarge(maxBytes);
    } catch (StreamConstraintsException deep) {
      throw HttpError.badRequest("the commands have run, but a reply is nested too deeply for JSON");
    }
    return Bytes.of(ByteBufUtil.getBytes(out));
  }

  private static long expectedBytes(Batch.Replies replies, boolean base64) {
    return replies.bytes() * (base64 ? 4 : 3) / 3 + 16L * replies.all().size() + 64;
  }

  /** One change of PKCHANGES as an object. Base64 applies to its key and value. */
  static void change(List<byte[]> fields, boolean base64, OutputStream out) {
    try (JsonGenerator json = generator(out)) {
      json.writeStartObject();
      for (int i = 0; i < CHANGE_FIELDS.size(); i++) {
        String name = CHANGE_FIELDS.get(i);
        json.writeName(name);
        new JsonReplies(json, base64 && (name.equals("key") || name.equals("value")))
            .value(Unpooled.wrappedBuffer(fields.get(i)), 0);
      }
      json.writeEndObject();
    }
  }

  static HttpError tooLarge(int maxBytes) {
    return new HttpError(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "ERR the response would exceed "
        + maxBytes + " bytes; the commands may have run. Read the data in smaller parts");
  }

  static Bytes error(String message) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = generator(out)) {
      json.writeStartObject().writeStringProperty("error", message).writeEndObject();
    }
    return Bytes.of(out.toByteArray());
  }

  private static JsonGenerator generator(OutputStream out) {
    return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
  }

  private void reply(byte[] reply) {
    json.writeStartObject();
    if (Resp.isError(reply)) {
      json.writeStringProperty("error", Resp.text(reply));
    } else if (Arrays.equals(reply, OK)) {
      json.writeStringProperty("result", "OK");
    } else {
      json.writeName("result");
      value(Unpooled.wrappedBuffer(reply), 0);
    }
    json.writeEndObject();
  }

  /** Returns the index after the value. The generator's nesting limit bounds the recursion. */
  private int value(ByteBuf reply, int start) {
    byte type = reply.getByte(start);
    int next = Resp.afterLine(reply.array(), start);
    int length = type == '$' || type == '*' ? (int) ReplySplitter.length(reply, start) : next - start - 3;
    if (length < 0) {
      json.writeNull();
    } else if (type == '*') {
      json.writeStartArray();
      for (int i = 0; i < length; i++) {
        next = value(reply, next);
      }
      json.writeEndArray();
    } else if (type == '$') {
      string(reply.array(), next, length);
      next += length + 2;
    } else if (type == ':') {
      json.writeNumber(reply.toString(start + 1, length, StandardCharsets.US_ASCII));
    } else {
      string(reply.array(), start + 1, length);
    }
    return next;
  }

  private void string(byte[] bytes, int offset, int length) {
    if (base64) {
      json.writeBinary(Base64Variants.MIME_NO_LINEFEEDS, bytes, offset, length);
    } else if (length > MAX_COPIED_BYTES) {
      json.writeString(
          new InputStreamReader(new ByteArrayInputStream(bytes, offset, length), StandardCharsets.UTF_8), -1);
    } else {
      json.writeString(new String(bytes, offset, length, StandardCharsets.UTF_8));
    }
  }
}
