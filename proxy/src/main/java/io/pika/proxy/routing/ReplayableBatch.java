package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakFrame;
import java.util.List;
import java.util.function.Consumer;

/** The identity of a fast-path batch that a gateway runs itself on a compute node of its process. It is replayed like a frame. Thread-safe. */
public final class ReplayableBatch {
  private final FrameReplays replays;
  private final Table table;
  private final RequestId id;

  ReplayableBatch(FrameReplays replays, Table table, RequestId id) {
    this.replays = replays;
    this.table = table;
    this.id = id;
  }

  /** Under which the replies must be stored. */
  public RequestTag tag() {
    return id.tag();
  }

  /** The outcome is known. */
  public void close() {
    id.close();
  }

  /**
   * Asks the table's next writer for the outcome, instead of {@link #close}.
   *
   * @param requests those that have run, each in the slot of its first argument. They are taken over
   * @param then takes over their replies, on any thread
   */
  public void replay(List<Request> requests, int protocol, Consumer<List<Reply>> then) {
    List<StreakFrame.Routed> commands = requests.stream()
        .map(request -> new StreakFrame.Routed(request, table.slotOf(request.arg(1)), 0)).toList();
    replays.replayLost(table, commands, protocol, id, then);
  }
}
