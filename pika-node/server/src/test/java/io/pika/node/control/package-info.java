@org.jspecify.annotations.NullMarked
package io.pika.node.control;
