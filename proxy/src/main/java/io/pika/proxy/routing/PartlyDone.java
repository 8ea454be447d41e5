package io.pika.proxy.routing;

import io.pika.proxy.protocol.Reply;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a leader answers that has deleted in some slots of a range and cannot go on, as when the next one is being handed over. It must not refuse: that
 * says that nothing was done, and all would be deleted again, with what was written since. Between nodes it is {@code +PARTLY next [count]}.
 *
 * @param next the first slot that has to be asked again
 * @param soFar the answer for what was done: OK, or a count
 */
public record PartlyDone(int next, Reply soFar) {
  private static final Pattern TEXT = Pattern.compile("PARTLY (\\d{1,9})(?: (\\d{1,18}))?");

  public Reply reply() {
    return Reply.simple("PARTLY " + next + (soFar instanceof Reply.Int(long count) ? " " + count : ""));
  }

  /** Null: it is another reply. @param reply opened */
  static @Nullable PartlyDone of(Reply reply) {
    Matcher words = TEXT.matcher(reply instanceof Reply.Simple simple ? simple.text() : "");
    return words.matches()
        ? new PartlyDone(Integer.parseInt(words.group(1)),
            words.group(2) == null ? Reply.OK : Reply.of(Long.parseLong(words.group(2))))
        : null;
  }
}
