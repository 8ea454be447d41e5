/** What client sockets need below the Redis protocol: the PROXY header, read buffers and unparsed input. */
@NullMarked
package io.pika.node.server.socket;

import org.jspecify.annotations.NullMarked;
