package io.pika.cli.mirror;

import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Tally;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * How a mirror talks to its user.
 *
 * @param stopped the user has asked to stop following
 * @param hints takes messages for the user
 */
public record MirrorSession(Tally tally, Meter meter, BooleanSupplier stopped, Consumer<String> hints) {}
