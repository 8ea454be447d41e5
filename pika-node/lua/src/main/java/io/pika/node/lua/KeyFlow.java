package io.pika.node.lua;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@code redis.call} sites of one chunk, and those of their arguments that are declared keys.
 *
 * <p>The analysis is conservative. It follows values only through local variables that are never reassigned. It gives up if the key table or
 * {@code redis.call} escapes to anywhere else, because the table could then be changed and the function be called unseen.
 */
public final class KeyFlow {
  private static final Set<Kind> MUST_NOT_ESCAPE = EnumSet.of(Kind.REDIS, Kind.REDIS_CALL, Kind.KEY_TABLE,
      Kind.REFLECTION);

  /** Run in source order after parsing, when all assignments are known. */
  private final List<Runnable> steps = new ArrayList<>();
  private final Map<Expr, LocalVariable> references = new HashMap<>();
  private final Map<LocalVariable, Expr> initializers = new HashMap<>();
  private final Map<Expr, LocalVariable> firstParameters = new HashMap<>();
  private final Set<Expr> callbacks = new HashSet<>();
  private final Set<Expr> assignedTo = new HashSet<>();
  private final Set<LocalVariable> reassigned = new HashSet<>();
  private final Map<Expr, Kind> kinds = new HashMap<>();
  private final Map<LocalVariable, Kind> variableKinds = new HashMap<>();
  private final Set<Expr> escaped = new HashSet<>();
  private final List<CallSite> sites = new ArrayList<>();

  private enum Kind {
    REDIS, REDIS_CALL, KEY_TABLE, KEY, UNPACK, ITERATOR, REFLECTION, OTHER
  }

  /**
   * A call of a command.
   *
   * @param declaredKeys for each argument after the command's name, whether all its values are declared keys or nil
   * @param variadic the last argument may have any number of values
   */
  public record CallSite(String command, List<Boolean> declaredKeys, boolean variadic) {}

  /** Empty if the chunk may call commands in other ways. Call once, after parsing. */
  public Optional<List<CallSite>> callSites() {
    bindCallbacks();
    steps.forEach(Runnable::run);
    return escaped.isEmpty() ? Optional.of(sites) : Optional.empty();
  }

  ParseListener listener() {
    return new Recorder();
  }

  private final class Recorder implements ParseListener {
    @Override
    public void operation(Expr expression) {
      switch (expression) {
        case Expressions.Index index -> steps.add(() -> index(index));
        case Expressions.Length length -> steps.add(() -> consume(length.inner, Kind.KEY_TABLE));
        case Call call -> {
          noteCallbacks(call);
          steps.add(() -> call(call));
        }
        default -> throw new IllegalArgumentException("not an operation: " + expression.getClass());
      }
    }

    @Override
    public void reference(Expr expression, @Nullable LocalVariable variable) {
      if (variable == null) {
        define(expression, ofGlobal(((Expressions.Global) expression).name.toString()));
      } else {
        references.put(expression, variable);
        steps.add(() -> define(expression, variableKinds.getOrDefault(variable, Kind.OTHER)));
      }
    }

    @Override
    public void declaration(List<LocalVariable> variables, Expr... values) {
      for (int i = 0; i < Math.min(variables.size(), values.length); i++) {
        LocalVariable variable = variables.get(i);
        Expr value = values[i];
        initializers.put(variable, value);
        steps.add(() -> {
          if (bind(variable, kind(value))) {
            escaped.remove(value);
          }
        });
      }
    }

    @Override
    public void loop(LocalVariable[] variables, Expr[] values) {
      steps.add(() -> {
        if (values.length == 1 && values[0] instanceof Call call && readsKeyTable(call, Kind.ITERATOR)
            && variables.length > 1) {
          bind(variables[1], Kind.KEY);
        }
      });
    }

    @Override
    public void assignment(Expr target) {
      assignedTo.add(target);
      LocalVariable variable = references.get(target);
      if (variable != null) {
        reassigned.add(variable);
      }
    }

    @Override
    public void function(Expr function, LocalVariable[] parameters) {
      if (parameters.length > 0) {
        firstParameters.put(function, parameters[0]);
      }
    }
  }

  /** Scripts cannot assign to globals. */
  private static Kind ofGlobal(String name) {
    return switch (name) {
      case "redis" -> Kind.REDIS;
      case "KEYS" -> Kind.KEY_TABLE;
      case "unpack" -> Kind.UNPACK;
      case "ipairs", "pairs" -> Kind.ITERATOR;
      case "_G", "load", "loadstring" -> Kind.REFLECTION;
      default -> Kind.OTHER;
    };
  }

  private void noteCallbacks(Call call) {
    if (call.target instanceof Expressions.Index index && kind(index.table) == Kind.REDIS
        && "register_function".equals(literal(index.key))) {
      callbacks
          .addAll(List.of(call.args.length == 1 && call.args[0] instanceof Expressions.TableConstructor named
              ? named.values
              : call.args));
    }
  }

  /** The first parameter of a registered function is the key table, unless the library can also call that function itself. */
  private void bindCallbacks() {
    Set<LocalVariable> usedOtherwise = references.entrySet().stream()
        .filter(use -> !callbacks.contains(use.getKey()))
        .map(Map.Entry::getValue).collect(Collectors.toSet());
    for (Expr callback : callbacks) {
      LocalVariable name = references.get(callback);
      LocalVariable keys = firstParameters.get(name == null ? callback : initializers.get(name));
      if (keys != null && !usedOtherwise.contains(name)) {
        bind(keys, Kind.KEY_TABLE);
      }
    }
  }

  private void index(Expressions.Index index) {
    if (assignedTo.contains(index)) {
      return;
    }
    String field = literal(index.key);
    if (consume(index.table, Kind.KEY_TABLE)) {
      define(index, Kind.KEY);
    } else if (field != null && consume(index.table, Kind.REDIS)
        && (field.equals("call") || field.equals("pcall"))) {
      define(index, Kind.REDIS_CALL);
    }
  }

  private void call(Call call) {
    String command = call.isMethod() || call.args.length == 0 ? null : literal(call.args[0]);
    if (command != null && consume(call.target, Kind.REDIS_CALL)) {
      sites.add(new CallSite(command,
          Arrays.stream(call.args).skip(1).map(argument -> kind(argument) == Kind.KEY).toList(),
          call.args[call.args.length - 1].isMulti()));
    } else if (readsKeyTable(call, Kind.UNPACK)) {
      define(call, Kind.KEY);
    }
  }

  private boolean readsKeyTable(Call call, Kind function) {
    return !call.isMethod() && kind(call.target) == function && call.args.length > 0
        && consume(call.args[0], Kind.KEY_TABLE);
  }

  /** Returns false if the variable may hold other values too. */
  private boolean bind(LocalVariable variable, Kind kind) {
    if (reassigned.contains(variable)) {
      return false;
    }
    variableKinds.put(variable, kind);
    return true;
  }

  /** A value counts as escaped until a harmless use of it is found. */
  private void define(Expr expression, Kind kind) {
    kinds.put(expression, kind);
    if (MUST_NOT_ESCAPE.contains(kind)) {
      escaped.add(expression);
    }
  }

  /** Marks this use of a value as harmless, and returns true, if the value is of the expected kind. */
  private boolean consume(Expr expression, Kind expected) {
    return kind(expression) == expected && escaped.remove(expression);
  }

  private Kind kind(Expr expression) {
    return kinds.getOrDefault(expression, Kind.OTHER);
  }

  private static @Nullable String literal(Expr expression) {
    return expression instanceof Expressions.Constant constant && constant.value instanceof LuaString text
        ? text.toString()
        : null;
  }
}
