package io.pika.node.command.args;

import io.pika.node.store.api.KeyFilter;
import io.pika.node.type.generic.AnyKey;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.DeleteLimit;

/**
 * The arguments of PKPATTERNMATCHDEL: {@code pattern [type] [count]}. Pika 3.5 has the type, and Pika 4 only the count.
 *
 * @param limit how many keys to delete at most
 */
public record PatternDeleteOptions(KeyFilter filter, long limit) {
  public static PatternDeleteOptions parse(Request request) {
    Args args = new Args(request, 1);
    Glob pattern = new Glob(args.takeBytes());
    boolean hasType = args.hasNext() && !Numbers.isLong(request.arg(2));
    String type = hasType ? AnyKey.typeName(KeyRangeOptions.type(args.takeText())) : null;
    long limit = args.hasNext() ? args.takeLong(1, DeleteLimit.MAX, Reply.NOT_AN_INTEGER) : Long.MAX_VALUE;
    args.expectEnd();
    return new PatternDeleteOptions(ScanOptions.filter(pattern, type), limit);
  }
}
