package io.pika.node.server.http;

import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Parses a command as a JSON array, or an array of them. Numbers and booleans keep their literal text. */
final class JsonCommands {
  static final int MAX_COMMANDS = 10_000;
  /** Of all commands together. An argument takes far more memory than its two bytes of JSON. */
  static final int MAX_ARGUMENTS = 500_000;

  private static final JsonFactory FACTORY = new JsonFactory();

  private final JsonParser json;
  private int arguments;

  private JsonCommands(JsonParser json) {
    this.json = json;
  }

  static Batch parse(Batch.Kind kind, byte[] body) throws HttpError {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), body)) {
      JsonCommands parser = new JsonCommands(json);
      boolean isArray = json.nextToken() == JsonToken.START_ARRAY;
      if (!isArray) {
        throw wrongShape(kind);
      }
      List<Request> commands = kind == Batch.Kind.SINGLE ? List.of(parser.command()) : parser.commands();
      if (json.nextToken() != null) {
        throw HttpError.badRequest("the body continues after its JSON array");
      }
      return new Batch(kind, commands);
    } catch (JacksonException invalid) {
      long offset = invalid.getLocation() == null ? -1 : invalid.getLocation().getByteOffset();
      throw HttpError.badRequest("the body is not valid JSON" + (offset < 0 ? "" : " at byte " + offset));
    }
  }

  private static HttpError wrongShape(Batch.Kind kind) {
    return HttpError.badRequest(kind == Batch.Kind.SINGLE
        ? "the body must be a command, such as [\"GET\",\"key\"]"
        : "the body must be an array of commands, such as [[\"GET\",\"key\"]]");
  }

  private List<Request> commands() throws HttpError {
    List<Request> commands = new ArrayList<>();
    for (JsonToken token = json.nextToken(); token != JsonToken.END_ARRAY; token = json.nextToken()) {
      if (token != JsonToken.START_ARRAY) {
        throw wrongShape(Batch.Kind.PIPELINE);
      }
      if (commands.size() == MAX_COMMANDS) {
        throw HttpError.badRequest("a request may have at most " + MAX_COMMANDS + " commands");
      }
      commands.add(command());
    }
    return commands;
  }

  private Request command() throws HttpError {
    List<byte[]> words = new ArrayList<>();
    for (JsonToken token = json.nextToken(); token != JsonToken.END_ARRAY; token = json.nextToken()) {
      if (token == null || token == JsonToken.VALUE_NULL || !token.isScalarValue()) {
        throw HttpError.badRequest(
            "an argument must be a string, a number or a boolean; send several commands to /pipeline");
      }
      if (++arguments > MAX_ARGUMENTS) {
        throw HttpError.badRequest("a request may have at most " + MAX_ARGUMENTS + " arguments");
      }
      words.add(json.getString().getBytes(StandardCharsets.UTF_8));
    }
    if (words.isEmpty()) {
      throw HttpError.badRequest("a command is empty");
    }
    return Request.of(words.toArray(byte[][]::new));
  }
}
