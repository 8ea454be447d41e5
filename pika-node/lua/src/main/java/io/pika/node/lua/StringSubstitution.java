package io.pika.node.lua;

/** string.gsub. */
final class StringSubstitution {
  private final LuaState state;
  private final LuaString source;
  private final LuaPattern matcher;
  private final Object replacement;
  private final LuaBuffer out;

  private StringSubstitution(LuaState state, LuaString source, LuaPattern matcher, Object replacement) {
    this.state = state;
    this.out = new LuaBuffer(state);
    this.source = source;
    this.matcher = matcher;
    this.replacement = replacement;
  }

  static Object[] gsub(LuaState state, LuaArgs args) {
    LuaString source = args.string(1);
    LuaString pattern = args.string(2);
    Object replacement = args.get(3);
    int most = args.int32(4, source.length() + 1);
    if (replacement instanceof Double) {
      replacement = args.string(3);
    } else if (!(replacement instanceof LuaString || replacement instanceof LuaTable
        || replacement instanceof LuaFunction)) {
      throw args.error(3, "string/function/table expected");
    }
    boolean anchored = pattern.length() > 0 && pattern.at(0) == '^';
    return new StringSubstitution(state, source, new LuaPattern(state, source, pattern), replacement)
        .run(anchored, most);
  }

  private Object[] run(boolean anchored, int most) {
    int count = 0;
    int s = 0;
    while (count < most) {
      int end = matcher.match(s, anchored ? 1 : 0);
      if (end >= 0) {
        count++;
        write(value(s, end), s, end);
      }
      if (end > s) {
        s = end;
      } else if (s < source.length()) {
        out.write(source.at(s++));
      } else {
        break;
      }
      if (anchored) {
        break;
      }
    }
    keep(s, source.length());
    return new Object[]{out.string(), (double) count};
  }

  /** A part of the source stays as it is. */
  private void keep(int from, int to) {
    out.write(source.bytes(), from, to - from);
  }

  private Object value(int from, int to) {
    switch (replacement) {
      case LuaTable table -> {
        Frame frame = state.stack.frame;
        if (frame == null) {
          throw new IllegalStateException("gsub is called by a script");
        }
        return Operations.index(frame, frame.line(), table, matcher.capture(0, from, to), "");
      }
      case LuaFunction function -> {
        int holds = state.holds();
        Object[] values = state.callBack(function, matcher.captures(from, to));
        state.letGoTo(holds);
        return values.length == 0 ? Nil.NIL : values[0];
      }
      default -> {
        return expand((LuaString) replacement, from, to);
      }
    }
  }

  /** Writes "%1" and so on at once; what it returns has been written. */
  private Object expand(LuaString text, int from, int to) {
    byte[] bytes = text.bytes();
    for (int i = 0; i < bytes.length; i++) {
      int next = i + 1 < bytes.length ? bytes[i + 1] & 0xff : 0;
      if (bytes[i] != '%') {
        out.write(bytes[i]);
      } else if (next < '0' || next > '9') {
        i++;
        out.write(next);
      } else {
        i++;
        byte[] part = next == '0'
            ? LuaString.of(source.bytes(), from, to).bytes()
            : Operations.text(state, matcher.capture(next - '1', from, to)).bytes();
        out.write(part);
      }
    }
    return LuaString.EMPTY;
  }

  private void write(Object value, int from, int to) {
    if (!Expr.isTrue(value)) {
      keep(from, to);
      return;
    }
    if (!(value instanceof LuaString || value instanceof Double)) {
      throw state.error("invalid replacement value (a " + Operations.typeName(value) + ")");
    }
    out.write(Operations.text(state, value).bytes());
  }
}
