package io.pika.manager.jobs.branch;

import io.grpc.StatusRuntimeException;
import io.pika.manager.control.Term;
import io.pika.manager.control.TopologyFeed;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.ServerlessIndex;
import io.pika.manager.state.request.ServerlessRequest;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a serverless table's descriptor to the object store after each change. One worker per storage server, keyed by node id. */
public final class DescriptorPublisher implements Workers.Work<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(DescriptorPublisher.class);

  private final NodeChannels channels;

  public DescriptorPublisher(NodeChannels channels) {
    this.channels = channels;
  }

  @Override
  public Set<Integer> due(Term term) {
    ServerlessIndex index = term.state().serverless();
    return index.storageNodes().stream()
        .filter(node -> index.needingDescriptor().stream().anyMatch(index.tablesOfStorage(node)::contains))
        .collect(Collectors.toSet());
  }

  @Override
  public void attempt(Term term, Integer node) throws InterruptedException {
    ServerlessIndex index = term.state().serverless();
    for (int table : index.needingDescriptor()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (index.tablesOfStorage(node).contains(table)) {
        publish(term, table);
      }
    }
  }

  /** A failure must not hold up the other tables. If it lasts, it raises an alert. */
  private void publish(Term term, int table) throws InterruptedException {
    TopologyFeed.TableSnapshot snapshot = term.feed().table(table).orElse(null);
    if (snapshot == null || !snapshot.table().needsDescriptor()) {
      return;
    }
    try {
      new StorageCalls(term, channels).putDescriptor(snapshot);
      TaskContext.await(term.submit(new ServerlessRequest.DescriptorPublished(table, snapshot.version())));
    } catch (StatusRuntimeException | TaskFailure e) {
      LOG.debug("cannot publish the descriptor of table {}", table, e);
    }
  }
}
