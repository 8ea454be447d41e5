package io.pika.node.server;

import io.netty.util.internal.PlatformDependent;
import io.pika.core.settings.Settings;
import io.pika.node.script.ScriptRunner;
import io.pika.node.server.connection.ServerContext;
import io.pika.node.server.stats.SlowLog;
import io.pika.node.settings.NodeSettings;
import io.pika.node.settings.OutputLimit;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.routing.RouterOptions;

/** Derives the server's limits from the settings and the available memory. */
final class ServerLimits {
  private static final long VALUE_BYTES_ALWAYS = 64L << 20;
  private static final long HEAP_ALLOWS = Math.max(VALUE_BYTES_ALWAYS, Runtime.getRuntime().maxMemory() / 8);

  private ServerLimits() {}

  /** What APPEND and SETRANGE may make: a value that they name is not in the request, so the heap must bound it. */
  static long longestValue(Settings settings) {
    return Math.min(settings.get(NodeSettings.PROTO_MAX_BULK_LEN), HEAP_ALLOWS);
  }

  static RouterOptions routerOptions(Settings settings) {
    RouterOptions defaults = RouterOptions.DEFAULTS;
    return new RouterOptions(settings.get(NodeSettings.REQUEST_TIMEOUT), defaults.broadcastTimeout(),
        defaults.maxWaitingPerSlot(), defaults.maxWaitingBytes(), defaults.maxReplyBytes(),
        () -> longestValue(settings),
        defaults.firstBackOff(),
        defaults.maxBackOff());
  }

  static long memoryLimit(Settings settings) {
    long asked = settings.get(NodeSettings.MAXMEMORY_CLIENTS);
    return asked > 0 ? asked : PlatformDependent.maxDirectMemory() / 2;
  }

  static ServerContext.Limits limits(Settings settings) {
    int bulk = (int) Math.min(settings.get(NodeSettings.PROTO_MAX_BULK_LEN), Integer.MAX_VALUE / 2);
    String output = settings.get(NodeSettings.CLIENT_OUTPUT_BUFFER_LIMIT);
    return new ServerContext.Limits(RequestLimits.of(bulk),
        settings.get(NodeSettings.CLIENT_QUERY_BUFFER_LIMIT),
        OutputLimit.parse(OutputLimit.Of.NORMAL, output), OutputLimit.parse(OutputLimit.Of.PUBSUB, output),
        settings.get(NodeSettings.TIMEOUT), settings.get(NodeSettings.LONG_REPLY_TIMEOUT));
  }

  /** Applies the settings that change while the node runs. */
  static void follow(Settings settings, ServerContext context, SlowLog slowLog) {
    settings.onChange(NodeSettings.MAXCLIENTS, context.connections()::most);
    settings.onChange(NodeSettings.SLOWLOG_LOG_SLOWER_THAN, micros -> slowLog.threshold(micros));
    settings.onChange(NodeSettings.SLOWLOG_MAX_LEN, slowLog::maxLength);
    settings.onChange(NodeSettings.MAXMEMORY_CLIENTS,
        _ -> context.memory().limitBytes(memoryLimit(settings)));
    settings.onChange(NodeSettings.PROTO_MAX_BULK_LEN, _ -> context.limits(limits(settings)));
    settings.onChange(NodeSettings.CLIENT_QUERY_BUFFER_LIMIT, _ -> context.limits(limits(settings)));
    settings.onChange(NodeSettings.CLIENT_OUTPUT_BUFFER_LIMIT, _ -> context.limits(limits(settings)));
    settings.onChange(NodeSettings.TIMEOUT, _ -> context.limits(limits(settings)));
    settings.onChange(NodeSettings.LONG_REPLY_TIMEOUT, _ -> context.limits(limits(settings)));
  }

  static ScriptRunner.Bounds scriptBounds(Settings settings) {
    return new ScriptRunner.Bounds(() -> settings.get(NodeSettings.LUA_TIME_LIMIT),
        () -> settings.get(NodeSettings.LUA_MEMORY_LIMIT));
  }
}
