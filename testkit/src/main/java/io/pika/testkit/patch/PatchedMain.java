package io.pika.testkit.patch;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;

/** Applies the {@link Patches} in a process that a test has started, and then runs its program. */
public final class PatchedMain {
  private PatchedMain() {}

  /** Takes the main class, and then its arguments. */
  public static void main(String[] arguments) throws Throwable {
    Patches.apply();
    Class<?> program = Class.forName(arguments[0]);
    MethodHandles.privateLookupIn(program, MethodHandles.lookup())
        .findStatic(program, "main", MethodType.methodType(void.class, String[].class))
        .invokeExact(Arrays.copyOfRange(arguments, 1, arguments.length));
  }
}
