package io.pika.node.lua;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Observes a chunk while it is parsed. An expression is reported after its operands. */
interface ParseListener {
  ParseListener NONE = new ParseListener() {
  };

  /** An index, call or length expression. */
  default void operation(Expr expression) {}

  /** A use of a name; the variable is null for a global. */
  default void reference(Expr expression, @Nullable LocalVariable variable) {}

  default void declaration(List<LocalVariable> variables, Expr... values) {}

  /** The head of a generic for loop. */
  default void loop(LocalVariable[] variables, Expr[] values) {}

  default void assignment(Expr target) {}

  default void function(Expr function, LocalVariable[] parameters) {}
}
