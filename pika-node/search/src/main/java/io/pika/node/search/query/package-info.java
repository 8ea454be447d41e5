/** The query language: parsing, matching and scoring. */
@org.jspecify.annotations.NullMarked
package io.pika.node.search.query;
