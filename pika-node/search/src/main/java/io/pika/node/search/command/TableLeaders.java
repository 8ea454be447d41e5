package io.pika.node.search.command;

import io.pika.node.search.schema.RowReader;
import io.pika.proxy.protocol.Request;
import java.util.List;

/** The leaders of the table that a search command runs on. */
public interface TableLeaders {
  int table();

  /** Sends a request to all of them and returns their results. Blocks, and throws the first error as {@link RefusalException}. */
  List<RowReader> ask(Request request);
}
