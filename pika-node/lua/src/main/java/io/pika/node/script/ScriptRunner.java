package io.pika.node.script;

import io.pika.node.lua.LuaAborted;
import io.pika.node.lua.LuaError;
import io.pika.node.lua.LuaState;
import io.pika.node.lua.LuaTable;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs scripts and functions. Whoever asks waits, with his slot locked: their time is bounded, and so is their memory. */
public final class ScriptRunner {
  private static final long NANOS_OF_MS = 1_000_000;
  /** Which also bounds how long one step takes. */
  private static final long BRIEF_BYTES = 256 << 10;
  private static final int BRIEF_TEXT_BYTES = 64 << 10;
  /** About so much text is carried out at most before the meter is told, in so many steps at most. */
  private static final int TEXT_BETWEEN_LOOKS = 16 << 10;
  private static final int STEPS_BETWEEN_LOOKS = 64;

  private final Bounds bounds;
  private final LongSupplier nanoClock;
  private final ScriptThreads threads = new ScriptThreads();
  private final LibraryReader libraries;
  private final RunningScripts running;
  /** Gives each run its own random numbers. It starts at the clock, so that nodes and restarts differ. */
  private final AtomicLong seeds;

  /** What a script may use; asked each time, for it can be changed. */
  public record Bounds(LongSupplier timeMs, LongSupplier memoryBytes) {}

  /**
   * What is to be run.
   *
   * @param command all its words, as FUNCTION STATS shows them
   */
  public record Call(Program program, int table, List<byte[]> keys, List<byte[]> args,
      List<byte[]> command) {}

  public ScriptRunner(Bounds bounds, LongSupplier nanoClock) {
    this.bounds = bounds;
    this.nanoClock = nanoClock;
    this.seeds = new AtomicLong(nanoClock.getAsLong());
    this.running = new RunningScripts(nanoClock);
    this.libraries = new LibraryReader(threads, bounds, nanoClock);
  }

  public RunningScripts running() {
    return running;
  }

  public LibraryReader libraries() {
    return libraries;
  }

  /**
   * Runs a script to its end, and gives its reply; an error that it raised is a reply too, and what it wrote before stays.
   *
   * @throws RefusalException it was stopped: nothing of it is to be kept
   */
  public Reply run(Call call, ScriptHost host) {
    return threads.run(() -> runHere(call, host));
  }

  /**
   * The same on the calling thread, if it is soon done: to change threads takes ten times as long as a usual script. Nobody can kill it, or sees that it runs.
   *
   * @param meter told again and again how many steps were made; may throw
   * @return null: it needs a thread of its own, and nothing of it is to be kept
   */
  public @Nullable Reply runBriefly(Call call, ScriptHost host, IntConsumer meter) {
    int textBytes = switch (call.program) {
      case Program.Evaluation(Script script) -> script.chunk().sourceBytes();
      case Program.FunctionCall(LibrarySet.Found found) -> found.library().chunk().sourceBytes();
    };
    if (textBytes > BRIEF_TEXT_BYTES) {
      return null;
    }
    int steps = Math.clamp(TEXT_BETWEEN_LOOKS / (textBytes + 1), 1, STEPS_BETWEEN_LOOKS);
    Globals globals = globals(call);
    LuaState state = state(host, globals, bounds.timeMs.getAsLong(),
        Math.min(BRIEF_BYTES, bounds.memoryBytes.getAsLong()));
    state.keepBrief(steps, () -> meter.accept(steps));
    try {
      return reply(call, host, state, globals);
    } catch (LuaAborted aborted) {
      return null;
    }
  }

  private Reply runHere(Call call, ScriptHost host) throws Exception {
    Globals globals = globals(call);
    long ms = bounds.timeMs.getAsLong();
    LuaState state = state(host, globals, ms, bounds.memoryBytes.getAsLong());
    try (AutoCloseable run = host.isDryRun() ? null : running.begin(call, state)) {
      return reply(call, host, state, globals);
    } catch (LuaAborted aborted) {
      throw new RefusalException(ScriptErrors.stopped(call.program, aborted, ms));
    }
  }

  private static Globals globals(Call call) {
    return switch (call.program) {
      case Program.Evaluation _ -> Globals.ofScript();
      case Program.FunctionCall _ -> Globals.ofLibrary();
    };
  }

  private LuaState state(ScriptHost host, Globals globals, long ms, long memoryBytes) {
    LuaState state = new LuaState(globals.table(), new LuaState.Limits(ms * NANOS_OF_MS, memoryBytes),
        nanoClock,
        threads.coroutines());
    state.seedRandom(host.seed(seeds.incrementAndGet()));
    return state;
  }

  private static Reply reply(Call call, ScriptHost host, LuaState state, Globals globals) {
    RedisLibrary redis = RedisLibrary.begin(state, host);
    try {
      return ToRedis.reply(state, values(call, state, globals), redis.resp());
    } catch (LuaError raised) {
      return ScriptErrors.raised(call.program, raised);
    } finally {
      state.close();
    }
  }

  private static Object[] values(Call call, LuaState state, Globals globals) {
    LuaTable keys = list(state, call.keys);
    LuaTable args = list(state, call.args);
    return switch (call.program) {
      case Program.Evaluation(Script script) -> {
        globals.complete(state, keys, args);
        yield script.chunk().run(state);
      }
      case Program.FunctionCall(LibrarySet.Found found) -> LibraryReader.callback(state, found, globals)
          .call(state, new Object[]{keys, args});
    };
  }

  private static LuaTable list(LuaState state, List<byte[]> items) {
    LuaTable list = state.table();
    for (int i = 0; i < items.size(); i++) {
      list.set(state, i + 1, state.string(items.get(i)));
    }
    return list;
  }
}
