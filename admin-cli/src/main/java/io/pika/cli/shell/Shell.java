package io.pika.cli.shell;

import io.pika.cli.redis.RedisReply;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.InlineCommand;
import io.pika.proxy.protocol.ProtocolException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Says commands and writes down the answers, as bytes: values may be anything. */
public final class Shell {
  /** From then on the other side talks. */
  private static final Set<Command> LISTENING = EnumSet.of(Command.SUBSCRIBE, Command.PSUBSCRIBE,
      Command.SSUBSCRIBE);
  /** Their answers are pages for people, which RESP2 does not tell from other strings. */
  private static final Set<String> PAGES = Set.of("INFO", "CLIENT LIST", "CLIENT INFO");

  private final Conversation conversation;
  private final OutputStream out;
  private final Form form;

  /** How answers are written. */
  public enum Form {
    /** For people: with types and numbers. */
    TYPED,
    /** For programs: the values alone. */
    RAW
  }

  public Shell(Conversation conversation, OutputStream out, Form form) {
    this.conversation = conversation;
    this.out = out;
    this.form = form;
  }

  /**
   * Says one command. One that listens goes on until the connection ends, which is an {@link IOException}.
   *
   * @return false when it was refused
   */
  public boolean run(List<byte[]> words) throws IOException {
    RedisReply reply = conversation.say(words);
    write(reply instanceof RedisReply.Bulk(byte[] page) && isPage(words)
        ? new RedisReply.Verbatim(page)
        : reply);
    Command command = Whereabouts.command(words);
    if (command != null && LISTENING.contains(command) && reply instanceof RedisReply.Items) {
      while (true) {
        write(conversation.next());
      }
    }
    return !reply.isError();
  }

  /**
   * Says the commands of a file, one to a line, until its end.
   *
   * @return how many were refused
   */
  public long run(InputStream file) throws IOException {
    CommandLines lines = new CommandLines(file);
    long refused = 0;
    long number = 1;
    for (byte[] line = lines.next(); line != null; line = lines.next()) {
      try {
        List<byte[]> words = InlineCommand.split(line);
        if (!words.isEmpty() && !run(words)) {
          refused++;
        }
        number++;
      } catch (ProtocolException unbalanced) {
        throw new IOException(
            "line " + number + ": a quote is not closed, or is not followed by a space",
            unbalanced);
      }
    }
    return refused;
  }

  private void write(RedisReply reply) throws IOException {
    out.write(switch (form) {
      case TYPED -> ReplyText.typed(reply);
      case RAW -> ReplyText.raw(reply);
    });
    out.flush();
  }

  private static boolean isPage(List<byte[]> words) {
    String name = Whereabouts.text(words.getFirst()).toUpperCase(Locale.ROOT);
    return PAGES.contains(name)
        || words.size() > 1
            && PAGES.contains(name + " " + Whereabouts.text(words.get(1)).toUpperCase(Locale.ROOT));
  }
}
