package io.pika.cli.mirror;

import static io.pika.cli.mirror.Words.ascii;
import static io.pika.cli.mirror.Words.command;

import io.pika.cli.transfer.FieldExpiry;
import io.pika.cli.transfer.StreamWrites;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.rdb.ModuleValue;
import io.pika.proxy.rdb.RdbType;
import io.pika.proxy.rdb.RdbValue;
import io.pika.proxy.rdb.StreamDump;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Consumer;

/** Turns a value into the commands that build it under a name that does not exist. For one thread. */
final class ValueCommands implements RdbValue {
  private static final int PIECE_BYTES = 128 << 10;
  private static final int ELEMENT_OVERHEAD_BYTES = 32;

  private final byte[] name;
  private final Dialect dialect;
  private final Consumer<List<byte[][]>> pieces;
  private final List<byte[]> elements = new ArrayList<>();
  private final List<byte[][]> commands = new ArrayList<>();
  private final StreamWrites stream = new StreamWrites(this::account);
  private StreamDump.Sink streamSink = stream;
  private String verb = "";
  private long bytes;

  /** @param pieces takes the commands, a bounded number at a time */
  ValueCommands(byte[] name, Dialect dialect, Consumer<List<byte[][]>> pieces) {
    this.name = name;
    this.dialect = dialect;
    this.pieces = pieces;
  }

  /** Call it before a stream is read. */
  void keepPendingEntries(NavigableSet<StreamDump.Id> pendingIds) {
    streamSink = new PendingPlaceholders(stream, pendingIds);
  }

  @Override
  public void string(byte[] value) {
    commands.add(command("SET", name, List.of(value)));
  }

  @Override
  public void module(ModuleValue value) {
    commands.add(value.type() == RdbType.JSON
        ? command("JSON.SET", name, List.of(ascii("$"), value.item(0, byte[].class)))
        : command("RESTORE", name, List.of(ascii("0"), value.payload())));
  }

  @Override
  public void item(byte[] item) {
    add("RPUSH", item);
  }

  @Override
  public void member(byte[] member) {
    add("SADD", member);
  }

  /** Pika's HSET, and that of Redis 3, takes one field. */
  @Override
  public void field(byte[] field, byte[] value) {
    add("HMSET", field, value);
  }

  @Override
  public void fieldExpiry(byte[] field, long expireAtMs) {
    commands.add(FieldExpiry.command(name, field, expireAtMs));
    account(field.length);
  }

  @Override
  public void scored(byte[] member, double score) {
    add("ZADD", ascii(ReplyEncoder.formatDouble(score)), member);
  }

  @Override
  public StreamDump.Sink stream() {
    return streamSink;
  }

  /** The value is complete. */
  void end() {
    if (streamSink instanceof PendingPlaceholders placeholders) {
      placeholders.end();
    }
    flush();
  }

  private void add(String command, byte[]... words) {
    verb = command;
    long length = 0;
    for (byte[] word : words) {
      elements.add(word);
      length += word.length;
    }
    account(length);
  }

  private void account(long length) {
    bytes += length + ELEMENT_OVERHEAD_BYTES;
    if (bytes > PIECE_BYTES) {
      flush();
    }
  }

  private void flush() {
    List<byte[][]> piece = new ArrayList<>();
    if (!elements.isEmpty()) {
      piece.add(command(verb, name, elements));
    }
    piece.addAll(commands);
    stream.take(name).forEach(each -> dialect.adaptStreamCommand(each).ifPresent(piece::add));
    elements.clear();
    commands.clear();
    bytes = 0;
    if (!piece.isEmpty()) {
      pieces.accept(piece);
    }
  }
}
