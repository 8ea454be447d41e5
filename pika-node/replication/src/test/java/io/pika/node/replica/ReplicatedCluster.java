package io.pika.node.replica;

import io.pika.node.control.SlotSplits;
import io.pika.node.engine.spi.Followers;
import io.pika.node.server.NodeServer;
import io.pika.node.server.ServedCluster;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.PeerStream;
import java.io.IOException;
import java.nio.file.Path;

/** A {@link ServedCluster} whose nodes replicate the slots that the topology gives several replicas. */
final class ReplicatedCluster extends ServedCluster {
  private record Replicating(Replication replication, SlotSplits twins) implements Replicas {
    static Replicating of(Parts node) {
      Replication replication = new Replication(node.id(), node.topology(), node.leadership(), node.store(),
          node.streams(), node.timer(), node.directory(),
          () -> node.settings().get(NodeSettings.ACKS_TIMEOUT));
      return new Replicating(replication, replication.twins(() -> Long.MAX_VALUE));
    }

    @Override
    public Followers followers() {
      return replication.acknowledgements();
    }

    @Override
    public PeerStream.Receiver accept(int node, PeerStream stream) {
      return replication.accept(node, stream);
    }

    @Override
    public void start(NodeServer server) {
      replication.start();
      server.readCopies(replication::isFresh);
    }

    @Override
    public void stop() throws InterruptedException {
      replication.close();
    }
  }

  ReplicatedCluster(Path directory, int size, String... assignments)
      throws IOException, InterruptedException {
    super(directory, size, Replicating::of, assignments);
  }

  Replication replication(int node) {
    return ((Replicating) replicas(node)).replication();
  }

  @Override
  public String state(int node) {
    return super.state(node) + ", " + replication(node).stats() + ", "
        + replication(node).acknowledgements().stats();
  }

  SlotSplits twins(int node) {
    return ((Replicating) replicas(node)).twins();
  }
}
