/** The autoscaler's decisions: table sizes, promotions, shared nodes, moves off full hosts and the pool size (docs/autoscaling.md). */
@NullMarked
package io.pika.manager.plan.scaling;

import org.jspecify.annotations.NullMarked;
