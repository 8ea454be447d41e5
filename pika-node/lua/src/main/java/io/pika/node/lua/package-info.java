/**
 * Lua 5.1 for scripts of strangers: the language with its string, table and math libraries, metered. It knows nothing of
 * Redis, Java classes, files, clocks. See docs/internals/engine.md.
 */
@org.jspecify.annotations.NullMarked
package io.pika.node.lua;
