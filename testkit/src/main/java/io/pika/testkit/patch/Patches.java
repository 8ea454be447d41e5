package io.pika.testkit.patch;

import static java.lang.constant.ConstantDescs.CD_long;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Defines patched copies of three classes of the product before anything loads the originals. A patch that no longer fits its class fails
 * the JVM's start. Each applies only if its property or variable is set; released builds read the same names themselves.
 */
public final class Patches {
  /** The system property with the cost of new password hashes. */
  public static final String PASSWORD_ITERATIONS = "pika.test.password.iterations";
  /** The environment variable that bounds, in milliseconds, how much a starved process adds to its timeouts. Empty for the default. */
  public static final String MAX_TIMEOUT_EXTENSION = "PIKA_TEST_MAX_TIMEOUT_EXTENSION_MS";
  /** The system property that fixes the hash function of the memory tier, so that a simulation can be repeated. */
  private static final String HASH_SEED = "pika.hash.seed";
  private static final ClassDesc DURATION = ClassDesc.of(Duration.class.getName());
  private static final AtomicBoolean APPLIED = new AtomicBoolean();

  private record Replacement(Predicate<CodeElement> instruction, Consumer<CodeBuilder> code) {}

  private Patches() {}

  static void apply() {
    if (APPLIED.getAndSet(true)) {
      return;
    }
    Integer iterations = Integer.getInteger(PASSWORD_ITERATIONS);
    if (iterations != null) {
      patch("io.pika.core.model.PasswordHash", "iterations", List.of(
          new Replacement(ConstantInstruction.class::isInstance, code -> code.loadConstant(iterations))));
    }
    Long seed = Long.getLong(HASH_SEED);
    if (seed != null) {
      patch("io.pika.node.store.memory.KeyHash", "<clinit>",
          List.of(new Replacement(calls("nextLong"), code -> code.pop().loadConstant(seed))));
    }
    String extensionMs = System.getenv().getOrDefault(MAX_TIMEOUT_EXTENSION, "");
    if (!extensionMs.isEmpty()) {
      limitTimeoutExtension(Long.parseLong(extensionMs));
    }
  }

  private static void limitTimeoutExtension(long limitMs) {
    Replacement limit = new Replacement(
        element -> element instanceof FieldInstruction field && field.name().equalsString("MAX_EXTENSION"),
        code -> code.loadConstant(limitMs).invokestatic(DURATION, "ofMillis",
            MethodTypeDesc.of(DURATION, CD_long)));
    Replacement runQueue = new Replacement(
        element -> element instanceof InvokeInstruction call
            && call.owner().asInternalName().endsWith("/RunQueue"),
        code -> code.invokestatic(ClassDesc.of(Patches.class.getName()), "emptyRunQueue", MethodTypeDesc
            .of(ClassDesc.of(BooleanSupplier.class.getName()), ClassDesc.of(Path.class.getName()))));
    patch("io.pika.core.time.PauseMonitor$Holder", "<clinit>", List.of(limit, runQueue));
  }

  /** Called instead of {@code RunQueue.of}: a test's timeouts must not depend on how many threads other tests run. */
  public static BooleanSupplier emptyRunQueue(Path proc) {
    return () -> false;
  }

  private static Predicate<CodeElement> calls(String method) {
    return element -> element instanceof InvokeInstruction call && call.name().equalsString(method);
  }

  /** Does nothing if the class belongs to a module that is not on the class path. */
  private static void patch(String className, String method, List<Replacement> replacements) {
    try (InputStream original = Patches.class
        .getResourceAsStream("/" + className.replace('.', '/') + ".class")) {
      if (original != null) {
        byte[] patched = rewrite(original.readAllBytes(), method, replacements);
        Class<?> neighbour = Class
            .forName(className.substring(0, className.lastIndexOf('.')) + ".package-info");
        MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup()).defineClass(patched);
      }
    } catch (IOException | ReflectiveOperationException | IllegalArgumentException failure) {
      throw new IllegalStateException("cannot patch " + className, failure);
    }
  }

  private static byte[] rewrite(byte[] original, String method, List<Replacement> replacements) {
    Set<Replacement> unused = new HashSet<>(replacements);
    ClassFile files = ClassFile.of();
    byte[] patched = files.transformClass(files.parse(original), ClassTransform.transformingMethodBodies(
        model -> model.methodName().equalsString(method),
        (code, element) -> replacements.stream().filter(each -> each.instruction().test(element)).findFirst()
            .ifPresentOrElse(replacement -> {
              unused.remove(replacement);
              replacement.code().accept(code);
            }, () -> code.with(element))));
    if (!unused.isEmpty()) {
      throw new IllegalArgumentException(method + " lacks an instruction that is to be replaced");
    }
    return patched;
  }
}
