package io.pika.node.lua;

/** What the text of a function says; the same for all its closures. Does not change. */
final class Prototype {
  final String chunk;
  final int parameters;
  final boolean isVararg;
  final int slots;
  final int[] capturedParameters;
  /** Where a closure finds its shared variables: a slot of the function around it, or ~index of one of its upvalues. */
  final int[] upvalueSources;
  final Block body;
  /** How deep its evaluation nests at most. */
  final int depth;
  final Text text;

  /**
   * One for all functions of a chunk: any of them may be the last that is kept.
   *
   * @param bytes about what the chunk takes when it is parsed
   */
  record Text(long bytes) {}

  Prototype(String chunk, int parameters, boolean isVararg, int slots, int[] capturedParameters,
      int[] upvalueSources, Block body, int depth, Text text) {
    this.chunk = chunk;
    this.parameters = parameters;
    this.isVararg = isVararg;
    this.slots = slots;
    this.capturedParameters = capturedParameters;
    this.upvalueSources = upvalueSources;
    this.body = body;
    this.depth = depth;
    this.text = text;
  }
}
