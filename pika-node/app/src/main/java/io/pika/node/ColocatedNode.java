package io.pika.node;

import io.pika.core.settings.Settings;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;

/** A node inside a standalone server. */
public final class ColocatedNode implements AutoCloseable {
  private final NodeMain node;
  private final Runnable onClose;

  private ColocatedNode(NodeMain node, Runnable onClose) {
    this.node = node;
    this.onClose = onClose;
  }

  /** Sets up the log of the whole process by a node's settings. */
  public static void configureLogging(Settings settings) {
    Logging.configure(settings);
  }

  /**
   * Returns once the node serves.
   *
   * @param end told with an exit code when the node has to be closed. It must not block
   * @throws IOException with a message for the operator
   */
  public static ColocatedNode start(Settings settings, Colocation colocation, IntConsumer end)
      throws IOException, InterruptedException {
    NodeMain node = new NodeMain(colocation);
    try {
      node.start(settings, List.of(), end);
      if (!settings.get(NodeSettings.ROLES).equals("compute")) {
        return new ColocatedNode(node, () -> {});
      }
      colocation.setComputeRuns(true);
      return new ColocatedNode(node, () -> colocation.setComputeRuns(false));
    } catch (StartException refused) {
      node.close();
      throw new IOException(refused.getMessage(), refused);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      node.close();
      throw failure;
    }
  }

  /** Reports to the manager without waiting for the next heartbeat. */
  public void heartbeatNow() {
    node.heartbeatNow();
  }

  /** Hands nothing over, because there is no other node. What was acknowledged is in the WAL. */
  @Override
  public void close() {
    onClose.run();
    node.close();
  }
}
