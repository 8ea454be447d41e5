/** FT.AGGREGATE: a pipeline of steps over the loaded results of a query. */
@org.jspecify.annotations.NullMarked
package io.pika.node.search.aggregate;
