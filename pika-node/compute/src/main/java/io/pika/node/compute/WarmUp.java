package io.pika.node.compute;

import io.grpc.StatusRuntimeException;
import io.netty.buffer.Unpooled;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.ComputeEvent;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rehearses a wake before the node joins the pool. A process serves only one tenant, so otherwise most wakes would open connections, link
 * classes and read data in the interpreter. A step that fails only makes the wake slower.
 */
public final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  /** No real table has this id. */
  private static final Table SAMPLE = new Table(Integer.MAX_VALUE, "warm-up", 1, TableState.READY, false, "",
      List.of(new SlotRange(0, 0, 1, 1, List.of(1))));
  private static final Wal.Writer WRITER = new Wal.Writer(SAMPLE.id(), 0, 0, 1, 0);
  private static final int STORED_KEYS = 2;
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
  public static void run(ComputeParts parts, ReadClient storage, Upstream peers)
      throws InterruptedException {
    WarmUp warmUp = new WarmUp(parts);
    Thread network = Thread.ofVirtual().name("warm-up").start(() -> callServers(parts, storage));
    CountDownLatch refused = new CountDownLatch(1);
    peers.send(parts.self(), new PeerRequest(SAMPLE.id(), 0, 0, 1, PeerRequest.Order.FIRST, 2,
        (int) NETWORK_WAIT.toMillis(), Request.of("GET", "0").raw()), outcome -> refused.countDown());
    try {
      warmUp.useSampleTable();
    } catch (StorageException | StoreException | TableGoneException failure) {
      LOG.debug("the store was not warmed up", failure);
    }
    network.join(NETWORK_WAIT);
    boolean _ = refused.await(NETWORK_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Calls the manager, each storage server and each WAL group about a table that does not exist. Blocks. */
  public static void callServers(ComputeParts parts, ReadClient storage) {
    // The manager ignores a report on a table that the node does not have.
    var _ = parts.manager().report(Reports.of(ComputeEvent.COMPUTE_SERVING).setTable(SAMPLE.id()).build());
    try {
      storage.warmUp();
      for (WalGroup group : parts.topology().config().walGroups()) {
        parts.wal().apply(group.id()).extent(SAMPLE.id());
      }
    } catch (WalException | StatusRuntimeException failure) {
      LOG.debug("the connections were not warmed up", failure);
    }
  }

  private void useSampleTable() throws StorageException, InterruptedException {
    Admission admission = new Admission();
    admission.open(WRITER);
    SlotExecutor executor = new SlotExecutor(parts.store(), admission, Followers.NOT_ASKED,
        parts.executor().workers(), null);
    Wal.Fenced fenced = new Wal.Fenced(new Wal.Extent(SAMPLE.id(), 0, 0, 0), List.of(SampleReads.END), true);
    try (
        AttachedTable table = new AttachedTable(parts.store(), (_, _) -> new SampleReads(STORED_KEYS), WRITER,
            fenced);
        BackgroundWork background = new BackgroundWork(parts)) {
      background.expireIfSmall(WRITER, table);
      readUncached(executor);
      FastPathExecutor commands = new FastPathExecutor(1, executor);
      execute(commands, "GET", SampleReads.key(2));
      execute(commands, "GET", SampleReads.key(0));
      execute(commands, "SET", SampleReads.key(0), "value");
    } finally {
      parts.store().dropTable(SAMPLE.id());
    }
  }

  private static void execute(FastPathExecutor commands, String... words) {
    commands.add(SAMPLE, 2, Request.of(words).raw(), StreakRequests.Filter.ALL, Unpooled::buffer, null);
    commands.run();
  }

  /** A miss, its fetch and the retry. */
  private static void readUncached(SlotExecutor executor) throws InterruptedException {
    CountDownLatch answered = new CountDownLatch(1);
    Request request = Request.of("GET", SampleReads.key(0));
    KeyHandler read = (_, keys) -> keys.find(request.arg(1)) == null ? Reply.NIL : Reply.OK;
    executor.run(List.of(new SlotTask(SAMPLE.id(), 0, WRITER.epoch(), request, read, new TaskReply() {
      @Override
      public void done(Reply reply) {
        answered.countDown();
      }

      @Override
      public void refused(Verdict why) {
        answered.countDown();
      }
    })));
    boolean _ = answered.await(NETWORK_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
