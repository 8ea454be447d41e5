package io.pika.manager.rest.cluster;

/**
 * The process that serves the API.
 *
 * @param url where clients reach this manager
 * @param restart exits, so that the supervisor starts the process again
 */
public record ManagerProcess(String url, long startedAtMs, Runnable restart) {}
