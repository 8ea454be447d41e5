package io.pika.manager.plan;

import io.pika.manager.state.request.Request;
import java.util.List;
import java.util.SortedMap;

/**
 * What to do now.
 *
 * @param steps empty when there is nothing to do but wait
 * @param handOvers orders to leaders; what comes of them is decided when they answer
 * @param restarts processes that are to end, and to be started again
 * @param twins orders to nodes to make new slots
 * @param waiting what each job that stands still waits for, for people
 */
public record Plan(List<Request> steps, List<HandOver> handOvers, List<Request.Voter> restarts,
    List<TwinsWanted> twins,
    SortedMap<Long, String> waiting) {}
