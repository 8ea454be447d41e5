package io.pika.tests.neighbours;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Scans HTTP/1.1 responses. Only the start of a body is searched for an error, so that of a later command in a pipeline is missed. */
final class HttpScanner extends ReplyScanner {
  private static final int BODY_START_CHARS = 128;
  private static final Pattern ERROR = Pattern.compile("\"(?:error|code)\":\"([^\"]*)");

  private enum State {
    STATUS, HEADERS, BODY, CHUNK_SIZE, CHUNK, TRAILERS
  }

  private final StringBuilder bodyStart = new StringBuilder();
  private State state = State.STATUS;
  private int status;
  /** Without a header, the body ends with the connection. */
  private long length;
  private boolean isChunked;
  private boolean isEventStream;
  private boolean isClosing;

  HttpScanner(Listener listener) {
    super(listener);
  }

  @Override
  void line(StringBuilder text) {
    switch (state) {
      case STATUS -> {
        status = Integer.parseInt(text, 9, 12, 10);
        length = Long.MAX_VALUE;
        isChunked = false;
        bodyStart.setLength(0);
        state = State.HEADERS;
      }
      case HEADERS -> header(text.toString().toLowerCase(Locale.ROOT));
      case CHUNK_SIZE -> {
        long size = Long.parseLong(text, 0, text.length(), 16);
        state = size == 0 ? State.TRAILERS : State.CHUNK;
        skip(size == 0 ? 0 : size + 2);
      }
      case TRAILERS -> {
        if (text.isEmpty()) {
          end();
        }
      }
      case BODY, CHUNK -> throw new IllegalStateException("a body is skipped");
    }
  }

  private void header(String header) {
    if (header.startsWith("content-length:")) {
      length = Long.parseLong(header.substring(header.indexOf(':') + 1).strip());
    } else if (!header.isEmpty()) {
      isChunked |= header.equals("transfer-encoding: chunked");
      isEventStream |= header.startsWith("content-type: text/event-stream");
      isClosing |= header.equals("connection: close");
    } else if (isChunked) {
      state = State.CHUNK_SIZE;
    } else if (length == 0) {
      end();
    } else {
      state = State.BODY;
      skip(length);
    }
  }

  @Override
  void skipping(ByteBuffer input, int bytes) {
    if (isEventStream) {
      listener.streamed(bytes);
    }
    for (int i = 0; i < bytes && bodyStart.length() < BODY_START_CHARS; i++) {
      bodyStart.append((char) input.get(input.position() + i));
    }
  }

  @Override
  void skipped() {
    if (state == State.CHUNK) {
      state = State.CHUNK_SIZE;
    } else {
      end();
    }
  }

  private void end() {
    state = State.STATUS;
    if (status == 200 && bodyStart.indexOf("\"error\"") < 0) {
      listener.replied(isEventStream ? "the event stream ended" : null);
    } else {
      Matcher error = ERROR.matcher(bodyStart);
      listener.replied(status + (error.find() ? " " + kindOf(error.group(1)) : ""));
    }
  }

  @Override
  boolean isClosing() { return isClosing; }
}
