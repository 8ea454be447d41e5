package io.pika.tests;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks a long scenario that only {@code ./pika soak} runs. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("soak")
@EnabledIfSystemProperty(named = "pika.soak", matches = "true", disabledReason = "runs with ./pika soak scenarios")
public @interface Soak {
}
