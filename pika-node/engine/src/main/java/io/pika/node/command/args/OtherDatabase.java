package io.pika.node.command.args;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;

/** Recognizes the commands that take a database index. */
public final class OtherDatabase {
  private OtherDatabase() {}

  public static boolean isNamedBy(Request request) {
    return request.command() == Command.MOVE || request.command() == Command.SWAPDB
        || CopyOptions.databaseOf(request).isPresent();
  }
}
