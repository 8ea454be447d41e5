package io.pika.cli.command.data;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs an action in place of the JVM's shutdown for SIGINT, SIGTERM and SIGHUP, until it is closed. A shutdown hook would not see a
 * second signal. It calls {@code sun.misc.Signal} by reflection, because javac's warning about that class cannot be suppressed.
 */
final class SignalHandlers implements AutoCloseable {
  private final Method handle;
  private final Map<Object, Object> previous = new LinkedHashMap<>();

  /** The action runs on a new thread for each signal. */
  SignalHandlers(Runnable action) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      MethodHandle run = MethodHandles.publicLookup()
          .findVirtual(Runnable.class, "run", MethodType.methodType(void.class)).bindTo(action);
      Object handler = MethodHandleProxies.asInterfaceInstance(handlerType,
          MethodHandles.dropArguments(run, 0, signalType));
      handle = signalType.getMethod("handle", signalType, handlerType);
      for (String name : List.of("INT", "TERM", "HUP")) {
        Object signal = signalType.getConstructor(String.class).newInstance(name);
        previous.put(signal, handle.invoke(null, signal, handler));
      }
    } catch (ReflectiveOperationException failure) {
      throw new IllegalStateException("this JVM cannot handle signals", failure);
    }
  }

  @Override
  public void close() {
    try {
      for (Map.Entry<Object, Object> each : previous.entrySet()) {
        handle.invoke(null, each.getKey(), each.getValue());
      }
    } catch (ReflectiveOperationException failure) {
      throw new IllegalStateException("cannot restore the signal handlers", failure);
    }
  }
}
