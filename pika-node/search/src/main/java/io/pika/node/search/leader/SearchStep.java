package io.pika.node.search.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.node.search.aggregate.Aggregation;
import io.pika.node.search.query.DocumentSearch;
import io.pika.node.search.query.ParsedSearch;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Schema;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the client's node asks of every leader: {@code PKSEARCH step payload [command ...]}. A leader answers with an array of at most
 * one encoded result. Every step can be repeated.
 */
public enum SearchStep {
  /** Returns the catalog of the deciding slot. */
  CATALOG,
  /** Replaces that catalog if it has the expected version, and returns it as it is then. */
  SWAP,
  /** Gives a catalog to the other slots, and returns their highest version. */
  ADOPT,
  /** This and the following steps name a catalog version and an index. It returns the counters and the backfill's progress. */
  DESCRIBE,
  /** Returns the {@link Scoring} of a query. */
  STATISTICS,
  /** Returns the number of matches and the first hits. */
  RETRIEVE,
  /** Returns the groups or the first rows of an aggregation. From feature level 4. */
  AGGREGATE,
  /** Returns the tags of a field, whose name is in the payload. From feature level 4. */
  TAGS,
  /** Deletes the index's documents for a while, and returns whether some may be left. */
  PURGE;

  /** The answer of a leader that has another version of the catalog. */
  public static final Reply.Err STALE = Reply.error("TRYAGAIN the index definitions are changing");

  public Request request(RowWriter payload, List<byte[]> command) {
    return Request.of(Stream.concat(
        Stream.of(Command.PKSEARCH.redisName().getBytes(UTF_8), name().getBytes(UTF_8), payload.toArray()),
        command.stream()).toArray(byte[][]::new));
  }

  /** Parses an FT.SEARCH or FT.AGGREGATE, which the client's node and the leaders each do. */
  public static ParsedSearch parse(Request command, Schema schema) {
    Args args = new Args(command, 2);
    return command.command() == Command.FT_SEARCH
        ? DocumentSearch.parse(args, schema)
        : new Aggregation(args, schema);
  }
}
