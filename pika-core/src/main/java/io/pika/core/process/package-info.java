/** Background processes on this machine with pid files and logs, shared by the command line and the manager's provisioner. */
@org.jspecify.annotations.NullMarked
package io.pika.core.process;
