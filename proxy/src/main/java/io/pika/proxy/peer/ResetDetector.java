package io.pika.proxy.peer;

/**
 * Notices the reset of a connection that still has unread bytes. Netty's io_uring channel reads those bytes, and then waits for a poll event
 * that never comes, so the channel would stay open with all that it holds. It also reads megabytes of them although auto-read is off, for a
 * client that can get no reply. For one socket, on its event loop.
 */
final class ResetDetector {
  // From the kernel's io_uring.h and poll.h.
  private static final byte POLL_ADD = 6;
  private static final byte RECV = 27;
  private static final int SOCKET_NOT_EMPTY = 1 << 2;
  private static final int POLLERR_AND_POLLRDHUP = 0x8 | 0x2000;
  private static final int MAX_BYTES_AFTER_RESET = 128 << 10;

  private boolean isReset;
  private long bytesSinceReset;

  /** Takes each completion, and returns whether the connection was reset and should be closed after it. */
  boolean isLastRead(byte opcode, int result, int flags) {
    if (opcode == POLL_ADD && result > 0 && (result & POLLERR_AND_POLLRDHUP) == POLLERR_AND_POLLRDHUP) {
      isReset = true;
    }
    if (!isReset || opcode != RECV || result <= 0) {
      return false;
    }
    bytesSinceReset += result;
    return (flags & SOCKET_NOT_EMPTY) == 0 || bytesSinceReset >= MAX_BYTES_AFTER_RESET;
  }
}
