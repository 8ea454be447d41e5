/** Real-process tests of elastic compute: readers, moves, replay and scaling. */
@NullMarked
package io.pika.tests.elastic;

import org.jspecify.annotations.NullMarked;
