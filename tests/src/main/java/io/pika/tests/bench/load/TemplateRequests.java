package io.pika.tests.bench.load;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

/** Copies of one or more templates, one buffer for each connection. */
public final class TemplateRequests implements Requests {
  private final Template[] templates;
  private final Draw draw;
  private final Values values;

  private final ByteBuffer[] buffers;

  public TemplateRequests(Template template, Draw draw, int connections, int batch) {
    this(Collections.nCopies(batch, template), draw, connections);
  }

  /** Each batch has one request per template. */
  public TemplateRequests(List<Template> batch, Draw draw, int connections) {
    this(batch, draw, new Values(batch.stream().mapToInt(Template::size).max().orElseThrow()), connections);
  }

  public TemplateRequests(List<Template> batch, Draw draw, Values values, int connections) {
    this.templates = batch.toArray(Template[]::new);
    this.draw = draw;
    this.values = values;
    buffers = new ByteBuffer[connections];
    for (int i = 0; i < connections; i++) {
      buffers[i] = ByteBuffer.allocateDirect(Math.toIntExact(batch.stream().mapToLong(Template::size).sum()));
      for (Template template : templates) {
        buffers[i].put(template.bytes());
      }
    }
  }

  @Override
  public int batch() {
    return templates.length;
  }

  @Override
  public ByteBuffer next(int connection) {
    ByteBuffer buffer = buffers[connection];
    int offset = 0;
    for (Template template : templates) {
      template.patch(buffer, offset, draw, values);
      offset += template.size();
    }
    return buffer.rewind();
  }
}
