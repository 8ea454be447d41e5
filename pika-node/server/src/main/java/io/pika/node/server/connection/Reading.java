package io.pika.node.server.connection;

/** What a connection would read from its socket, if its tenant's memory allows it. */
enum Reading {
  NOTHING,
  /** The next requests, or the rest of an unfinished one. */
  REQUESTS,
  /** A little, while a command waits: only reading tells that the client has left. */
  AHEAD,
  /** All that comes, because the client sends a long pipeline before it reads any reply. */
  BACKLOG,
  /** All that comes, because closing with unread input could lose the last reply. */
  TO_DISCARD
}
