package io.pika.node.lua;

import java.util.Arrays;

/** A string that a {@link Builtin} puts together, as luaL_Buffer. It counts as the script's memory and work until that function returns. */
public final class LuaBuffer {
  private static final int FIRST_BYTES = 64;
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private final LuaState state;
  private byte[] bytes = new byte[FIRST_BYTES];
  private int size;

  public LuaBuffer(LuaState state) {
    this.state = state;
  }

  public int size() {
    return size;
  }

  public void write(int oneByte) {
    makeRoom(1);
    bytes[size++] = (byte) oneByte;
  }

  public void write(byte[] more) {
    write(more, 0, more.length);
  }

  public void write(byte[] more, int from, int length) {
    makeRoom(length);
    System.arraycopy(more, from, bytes, size, length);
    size += length;
  }

  public LuaString string() {
    state.charge(LuaState.stringBytes(size));
    return LuaString.of(Arrays.copyOf(bytes, size));
  }

  private void makeRoom(int more) {
    state.ticks(more);
    if (more > bytes.length - size) {
      long larger = Math.max((long) size + more, bytes.length * 3L / 2);
      if (larger > MAX_BYTES) {
        throw state.aborted(LuaAborted.Limit.MEMORY);
      }
      state.reserve(larger - bytes.length);
      bytes = Arrays.copyOf(bytes, (int) larger);
    }
  }
}
