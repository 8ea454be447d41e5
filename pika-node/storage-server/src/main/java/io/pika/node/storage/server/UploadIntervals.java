package io.pika.node.storage.server;

import java.time.Duration;

/** The settings {@code upload-interval} and {@code small-upload-interval}. */
public record UploadIntervals(Duration usual, Duration small) {}
