package io.pika.node.command.args;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Tenant;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.OptionalLong;

/** The options of COPY, after its two keys. */
public record CopyOptions(boolean replace, OptionalLong database) {
  private static final int FIRST_OPTION = 3;

  public static CopyOptions parse(Request copy) {
    Args args = new Args(copy, FIRST_OPTION);
    boolean replace = false;
    OptionalLong database = OptionalLong.empty();
    while (args.hasNext()) {
      if (args.takeIf("REPLACE")) {
        replace = true;
      } else if (database.stream().anyMatch(index -> index < 0 || index >= Tenant.DATABASES)) {
        // Redis checks an index before the options that follow it.
        throw new RefusalException("ERR DB index is out of range");
      } else if (args.remaining() > 1 && args.takeIf("DB")) {
        database = OptionalLong.of(args.takeLong());
      } else {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    return new CopyOptions(replace, database);
  }

  /** The database that a well-formed COPY names. Empty for every other request. */
  public static OptionalLong databaseOf(Request request) {
    try {
      return request.command() == Command.COPY && request.size() > FIRST_OPTION + 1
          ? parse(request).database
          : OptionalLong.empty();
    } catch (RefusalException leftToTheCommand) {
      return OptionalLong.empty();
    }
  }

  /** The same COPY within its own database, on the heap. */
  public static Request withoutDatabase(Request copy) {
    return parse(copy).replace
        ? Request.of(copy.arg(0), copy.arg(1), copy.arg(2), Bytes.of("REPLACE").array())
        : Request.of(copy.arg(0), copy.arg(1), copy.arg(2));
  }
}
