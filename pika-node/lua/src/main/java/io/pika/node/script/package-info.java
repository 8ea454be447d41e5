/**
 * Redis' scripts: the redis, bit and cjson libraries, what becomes of values between Redis and Lua, and the
 * threads that run them. See docs/internals/engine.md.
 */
@org.jspecify.annotations.NullMarked
package io.pika.node.script;
