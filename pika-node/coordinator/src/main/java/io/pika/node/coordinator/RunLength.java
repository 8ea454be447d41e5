package io.pika.node.coordinator;

/** A transaction starts as short, and restarts as long if it needs much CPU time or Lua memory. Far fewer long ones run at once. */
public enum RunLength {
  SHORT, LONG
}
