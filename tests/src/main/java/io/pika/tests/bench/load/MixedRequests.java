package io.pika.tests.bench.load;

import java.nio.ByteBuffer;
import java.util.List;

/** Single requests, each from a template that is chosen at random. It adds up what their replies must contain. */
public final class MixedRequests implements Requests {
  private final Choice[] choices;
  private final Draw draw;
  private final Values values;
  private final ByteBuffer[] buffers;
  private final Chance chance = new Chance(-1);
  private long expectedBulkBytes;

  /**
   * One kind of request.
   *
   * @param bulkBytes the sum of the lengths of the bulk strings in a correct reply
   */
  public record Choice(Template template, int bulkBytes) {}

  /** All choices are equally likely, so repeat one to give it more weight. */
  public MixedRequests(List<Choice> choices, Draw draw, Values values, int connections) {
    this.choices = choices.toArray(Choice[]::new);
    this.draw = draw;
    this.values = values;
    int bytes = choices.stream().mapToInt(choice -> choice.template().size()).max().orElseThrow();
    buffers = new ByteBuffer[connections];
    for (int i = 0; i < connections; i++) {
      buffers[i] = ByteBuffer.allocateDirect(bytes);
    }
  }

  @Override
  public int batch() {
    return 1;
  }

  @Override
  public ByteBuffer next(int connection) {
    Choice choice = choices[chance.below(choices.length)];
    ByteBuffer buffer = buffers[connection].clear().put(choice.template().bytes()).flip();
    choice.template().patch(buffer, 0, draw, values);
    expectedBulkBytes += choice.bulkBytes();
    return buffer;
  }

  /** What {@link Load#bulkBytes} must be once all requests so far are answered. */
  public long expectedBulkBytes() {
    return expectedBulkBytes;
  }
}
