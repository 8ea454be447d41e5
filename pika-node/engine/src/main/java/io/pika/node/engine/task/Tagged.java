package io.pika.node.engine.task;

import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * What it takes to store and find the reply of a forwarded request.
 *
 * @param protocol the RESP version in which the reply is stored
 * @param clientReply if not null, is stored instead of the task's own reply: the task commits a cross-slot transaction
 * @param frame if not null, the task is the first attempt of this frame's command {@code tag.part() - 1}
 */
public record Tagged(RequestTag tag, int protocol, int client, @Nullable Reply clientReply,
    @Nullable FrameProgress frame) {
  /** The reply of a task that has not run, because the gateway sends its command again or has already done so. */
  public static final Reply.Err SKIPPED = Reply.error("ERR this request was overtaken by its replay");

  public Tagged(RequestTag tag, int protocol, int client) {
    this(tag, protocol, client, null, null);
  }

  /** For a command of the frame that has this tag. */
  public Tagged inFrame(FrameProgress progress, int command) {
    return new Tagged(tag.withPart(command + 1), protocol, client, null, progress);
  }

  public Tagged storing(Reply reply) {
    return new Tagged(tag, protocol, client, reply, frame);
  }

  /** Null if the request needs no stored reply. */
  public static @Nullable Tagged of(PeerRequest request) {
    RequestTag tag = request.tag();
    return tag == null || tag.isRepeatable() ? null : new Tagged(tag, request.protocol(), request.client());
  }

  /** Whether both are attempts of one request. */
  public boolean isSameRequest(@Nullable Tagged other) {
    return other != null && other.tag.session() == tag.session() && other.tag.sequence() == tag.sequence()
        && other.tag.part() == tag.part();
  }
}
