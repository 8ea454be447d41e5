package io.pika.node.compute;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.spi.Followers;
import io.pika.node.service.ServiceChannels;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.client.ReplyDecoder;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.store.SlotImage;
import io.pika.node.store.api.SlotSummary;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rehearses a wake before the node joins the pool. A process wakes only one table, so otherwise every wake would open connections, link
 * classes and load data in the interpreter. A step that fails only makes the wake slower.
 */
public final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  /** No real table has this id. */
  private static final Table SAMPLE = new Table(Integer.MAX_VALUE, "warm-up", 1, TableState.READY, false, "",
      List.of(new SlotRange(0, 0, 1, 1, List.of(1))));
  /** Enough calls for the per-entry methods to be compiled. */
  private static final int KEYS = 2000;
  private static final Duration NETWORK_WAIT = Duration.ofSeconds(1);

  private final ComputeParts parts;

  private WarmUp(ComputeParts parts) {
    this.parts = parts;
  }

  /**
   * Warms up this compute node before it takes a table.
   *
   * @param peers used to call this node's own peer port
   */
  public static void run(ComputeParts parts, ServiceChannels channels, Upstream peers)
      throws InterruptedException {
    WarmUp warmUp = new WarmUp(parts);
    Thread network = Thread.ofVirtual().name("warm-up").start(() -> warmUp.connect(channels));
    CountDownLatch refused = new CountDownLatch(1);
    peers.send(parts.self(), new PeerRequest(SAMPLE.id(), 0, 0, 1, PeerRequest.Order.FIRST, 2,
        (int) NETWORK_WAIT.toMillis(), Request.of("GET", "0").raw()), outcome -> refused.countDown());
    try {
      warmUp.useSampleTable();
    } catch (StorageException | StoreException | TableGoneException | SlotImage.ClosedException failure) {
      LOG.debug("the store was not warmed up", failure);
    }
    network.join(NETWORK_WAIT);
    boolean _ = refused.await(NETWORK_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void connect(ServiceChannels channels) {
    // The manager ignores a report on a table that the node does not have.
    var _ = parts.manager().report(Reports.of(ComputeEvent.COMPUTE_SERVING).setTable(SAMPLE.id()).build());
    try {
      parts.topology().nodes().stream().filter(node -> node.has(NodeRole.STORAGE))
          .forEach(node -> channels.to(node.id()));
      for (WalGroup group : parts.topology().config().walGroups()) {
        parts.wal().apply(group.id()).extent(SAMPLE.id());
      }
    } catch (WalException | StatusRuntimeException failure) {
      LOG.debug("the connections were not warmed up", failure);
    }
  }

  private void useSampleTable() throws StorageException {
    Admission admission = new Admission();
    admission.open(new Wal.Writer(SAMPLE.id(), 0, 0, 1, 0));
    FastPathExecutor commands = new FastPathExecutor(1,
        new SlotExecutor(parts.store(), admission, Followers.NOT_ASKED, parts.executor().workers(), null));
    execute(commands, "SET", "key", "value");
    reloadWithMoreKeys();
    execute(commands, "GET", "key");
    parts.store().dropTable(SAMPLE.id());
  }

  private static void execute(FastPathExecutor commands, String... words) {
    commands.add(SAMPLE, 2, Request.of(words).raw(), Unpooled::buffer, null);
    commands.run();
  }

  /** Loads numbered copies of the sample's one key, encoded as a storage server sends them. */
  private void reloadWithMoreKeys() throws StorageException {
    ByteBuf entries = Unpooled.buffer();
    SlotSummary one;
    try (SlotImage image = parts.store().images().take(SAMPLE.id(), 0)) {
      one = image.summary();
      image.read(null, (key, value) -> {
        for (int i = 0; i < KEYS; i++) {
          entries.writeInt(key.length + Integer.BYTES).writeBytes(key).writeInt(i).writeInt(value.length)
              .writeBytes(value);
        }
        return false;
      });
    }
    LoadReply reply = LoadReply.newBuilder().setEntries(ByteString.copyFrom(entries.nioBuffer()))
        .setEnd(Checkpoints.encode(0, new SlotSummary(one.newest(), one.digest(), one.history(), KEYS)))
        .build();
    Wal.Fenced fenced = new Wal.Fenced(new Wal.Extent(SAMPLE.id(), 0, 0, 0),
        List.of(new Wal.SlotEnd(0, one.newest().index(), one.digest())), true);
    TableLoader.load((table, offset, sink) -> new ReplyDecoder(sink).accept(reply), SAMPLE, fenced,
        parts.store());
  }
}
