package io.pika.node.transaction.protocol;

import io.pika.node.store.api.WatchStamp;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A message travels as the only argument of PKTX, and a response as a bulk string. Malformed input throws {@link IllegalArgumentException}.
 *
 * <pre>| version 1 | kind 1 | the record's components in order |</pre>
 */
public final class MessageCodec {
  private static final int VERSION = 1;
  private static final byte[] NAME = Command.PKTX.redisName().getBytes(StandardCharsets.US_ASCII);

  private MessageCodec() {}

  public static Request request(Message message) {
    FieldWriter out = switch (message) {
      case Message.Lock lock -> begin('L').putId(lock.id()).putInt(lock.waitMs()).putLong(lock.nowMs())
          .putList(lock.watched(), MessageCodec::putWatched).putBytes(lock.reads());
      case Message.Read read ->
        begin('R').putId(read.id()).putLong(read.token()).putLong(read.nowMs()).putBytes(read.reads());
      case Message.Release release -> begin('U').putId(release.id()).putLong(release.token());
      case Message.Prepare prepare ->
        begin('P').putId(prepare.id()).putLong(prepare.token()).putInt(prepare.primary())
            .putLong(prepare.nowMs()).putBytes(prepare.writes()).putOtherTable(prepare.primaryTable());
      case Message.Decide decide -> begin('D').putId(decide.id()).putLong(decide.token())
          .putList(decide.participants(), FieldWriter::putInt).putInt(decide.slotCount())
          .putLong(decide.nowMs())
          .putBytes(decide.writes()).putList(decide.forget(), FieldWriter::putId)
          .putOtherTable(decide.participantTable());
      case Message.Commit commit -> begin('C').putId(commit.id());
      case Message.Abort abort -> begin('A').putId(abort.id());
      case Message.Resolve resolve -> begin('Q').putId(resolve.id());
      case Message.Forget forget -> begin('F').putList(forget.ids(), FieldWriter::putId);
    };
    return Request.of(NAME, out.toArray());
  }

  public static Message message(Request request) {
    if (request.size() != 2) {
      throw new IllegalArgumentException("PKTX takes one argument");
    }
    return Fields.parse(request.arg(1), VERSION, in -> switch (in.get()) {
      case 'L' -> new Message.Lock(Fields.id(in), in.getInt(), in.getLong(),
          Fields.list(in, MessageCodec::watched), Fields.bytes(in));
      case 'R' -> new Message.Read(Fields.id(in), in.getLong(), in.getLong(), Fields.bytes(in));
      case 'U' -> new Message.Release(Fields.id(in), in.getLong());
      case 'P' ->
        new Message.Prepare(Fields.id(in), in.getLong(), in.getInt(), in.getLong(), Fields.bytes(in),
            Fields.otherTable(in));
      case 'D' -> new Message.Decide(Fields.id(in), in.getLong(), Fields.list(in, ByteBuffer::getInt),
          in.getInt(), in.getLong(),
          Fields.bytes(in), Fields.list(in, Fields::id), Fields.otherTable(in));
      case 'C' -> new Message.Commit(Fields.id(in));
      case 'A' -> new Message.Abort(Fields.id(in));
      case 'Q' -> new Message.Resolve(Fields.id(in));
      case 'F' -> new Message.Forget(Fields.list(in, Fields::id));
      default -> throw new IllegalArgumentException("unknown kind of transaction message");
    });
  }

  public static Reply reply(Response response) {
    FieldWriter out = switch (response) {
      case Response.Locked locked -> begin('l').putLong(locked.token()).putLong(locked.nowMs())
          .putBytes(locked.results());
      case Response.Busy _ -> begin('b');
      case Response.Touched _ -> begin('t');
      case Response.Data data -> begin('r').putBytes(data.results());
      case Response.Lost _ -> begin('x');
      case Response.Done _ -> begin('d');
      case Response.Committed _ -> begin('c');
      case Response.Aborted _ -> begin('a');
    };
    return Reply.bulk(out.toArray());
  }

  /**
   * Decodes a reply. A peer's reply must be opened first.
   *
   * @throws RefusalException if it is an error; after IOERR or MISCONF the message may have taken effect
   */
  public static Response response(Reply reply) {
    if (reply instanceof Reply.Err error) {
      throw new RefusalException(error);
    }
    if (!(reply instanceof Reply.Bulk(byte[] bytes))) {
      throw new IllegalArgumentException("a transaction response must be a bulk string");
    }
    return Fields.parse(bytes, VERSION, in -> switch (in.get()) {
      case 'l' -> new Response.Locked(in.getLong(), in.getLong(), Fields.bytes(in));
      case 'b' -> Response.BUSY;
      case 't' -> Response.TOUCHED;
      case 'r' -> new Response.Data(Fields.bytes(in));
      case 'x' -> Response.LOST;
      case 'd' -> Response.DONE;
      case 'c' -> Response.COMMITTED;
      case 'a' -> Response.ABORTED;
      default -> throw new IllegalArgumentException("unknown kind of transaction response");
    });
  }

  private static FieldWriter begin(char kind) {
    return new FieldWriter().putByte(VERSION).putByte(kind);
  }

  private static void putWatched(FieldWriter out, Message.WatchedKey watched) {
    watched.stamp().write(out.putBytes(watched.key()).reserve(WatchStamp.BYTES));
  }

  private static Message.WatchedKey watched(ByteBuffer in) {
    return new Message.WatchedKey(Fields.bytes(in), WatchStamp.read(in));
  }
}
