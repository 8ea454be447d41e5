package io.pika.node.export;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.rdb.RdbFileWriter;
import io.pika.proxy.routing.Router;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the reply to SYNC on the client's node, from one range of slots after the other.
 *
 * <pre>| $EOF:mark CRLF | RDB file | mark |    on failure: | any prefix of that | -error CRLF |</pre>
 */
public final class TableExports implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(TableExports.class);
  private static final int MARK_RANDOM_BYTES = 20;

  /** What a file contains. */
  public enum Content {
    ALL, FUNCTIONS
  }

  private final Topology topology;
  private final Supplier<Router> router;
  private final ExportThreads threads;
  private final Clock clock;
  private final LongAdder completed = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  public TableExports(Topology topology, Supplier<Router> router, ExportThreads threads, Clock clock) {
    this.topology = topology;
    this.router = router;
    this.threads = threads;
    this.clock = clock;
  }

  /**
   * Starts an export and returns its bytes.
   *
   * @param ended runs after the last piece, whatever the outcome
   */
  public PieceSource start(Table table, Content content, FieldTtls fieldTtls, Runnable ended) {
    return threads.start(table.id(), pipe -> {
      LongAdder outcome = failed;
      try {
        new Export(table, fieldTtls, pipe).run(content);
        outcome = completed;
      } catch (RefusalException failure) {
        String error = failure.reply().text();
        LOG.warn("The export of table {} failed: {}", table.name(), error);
        pipe.send(new PieceSource.Piece.Last(
            text("-ERR export failed: " + error.replaceFirst("^ERR ", "") + "\r\n")));
      } finally {
        outcome.increment();
        ended.run();
      }
    });
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.export.completed", completed, LongAdder::doubleValue)
        .description("RDB files sent completely").register(registry);
    FunctionCounter.builder("pika.export.failures", failed, LongAdder::doubleValue)
        .description("Exports that failed or were abandoned by their client").register(registry);
    FunctionCounter.builder("pika.export.bytes", sentBytes, LongAdder::doubleValue)
        .description("Bytes of RDB files sent to clients").register(registry);
    Gauge.builder("pika.export.running", threads, ExportThreads::count)
        .description("Exports that this node is sending to clients").register(registry);
  }

  private static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
  }

  private final class Export {
    private final Table table;
    private final FieldTtls fieldTtls;
    private final PiecePipe client;
    private final String mark;
    private @Nullable RdbFileWriter file;

    Export(Table table, FieldTtls fieldTtls, PiecePipe client) {
      this.table = table;
      this.fieldTtls = fieldTtls;
      this.client = client;
      byte[] random = new byte[MARK_RANDOM_BYTES];
      new SecureRandom().nextBytes(random);
      this.mark = HexFormat.of().formatHex(random);
    }

    void run(Content content) {
      int slot = 0;
      while (content == Content.ALL && slot < table.slots()) {
        slot = copyRange(slot);
      }
      file().end();
      client.send(new PieceSource.Piece.Last(text(mark)));
    }

    /** Starts the file as late as possible: until then, a failure is an ordinary error reply. */
    private RdbFileWriter file() {
      if (file == null) {
        client.send(new PieceSource.Piece.Next(text("$EOF:" + mark + "\r\n")));
        file = new RdbFileWriter(bytes -> {
          client.send(new PieceSource.Piece.Next(Unpooled.wrappedBuffer(bytes)));
          sentBytes.add(bytes.length);
        });
        file.begin(clock.instant(),
            topology.attachments(topology.holder(table.id()), AttachmentKind.LIBRARY).all().stream()
                .map(library -> library.content().array()).toList());
      }
      return file;
    }

    /** Returns the first slot that is still missing. */
    private int copyRange(int from) {
      PieceSource leader = open(from);
      try {
        requireSameSlots();
        while (true) {
          client.checkOpen();
          switch (next(leader)) {
            case ExportFrame.Data(Bytes entries) -> {
              if (entries.array().length > 0) {
                file().append(entries.array());
              }
            }
            case ExportFrame.End(int nextSlot) -> {
              return nextSlot;
            }
            case ExportFrame.Failure(String error) -> throw new RefusalException(error);
          }
        }
      } finally {
        leader.close();
      }
    }

    /** A split raises its slot's epoch, so no leader serves a split slot before this node knows the new count. */
    private void requireSameSlots() {
      Table current = topology.table(table.id());
      if (current != null && current.partitionVersion() != table.partitionVersion()) {
        throw new RefusalException(table.keyRanges() == null
            ? "TRYAGAIN the table's slots are being split; export it afterwards"
            : "TRYAGAIN a range of the table was split or merged; repeat the export");
      }
    }

    private PieceSource open(int from) {
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      router.get().routeToRange(table, from, Request.of("SYNC", fieldTtls.name()), reply::complete);
      return switch (ExportThreads.await(reply)) {
        case Reply.InPieces(PieceSource source) -> source;
        case Reply.Err error -> throw new RefusalException(error);
        default -> throw new IllegalStateException("a leader did not answer SYNC in pieces");
      };
    }

    private static ExportFrame next(PieceSource leader) {
      CompletableFuture<PieceSource.Piece> piece = new CompletableFuture<>();
      leader.next(2, piece::complete);
      return switch (ExportThreads.await(piece)) {
        case PieceSource.Piece.Next(ByteBuf bytes) -> ExportFrame.decode(bytes);
        case PieceSource.Piece.Last(ByteBuf bytes) -> ExportFrame.decode(bytes);
        case PieceSource.Piece.Broken(String why) -> {
          LOG.warn("An export lost a slot's leader: {}", why);
          yield new ExportFrame.Failure("IOERR a slot's leader stopped sending; repeat the export");
        }
      };
    }
  }
}
