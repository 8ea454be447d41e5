package io.pika.node.type;

import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;

/** What the types refuse, in Redis' words. The exceptions have no stack trace, so one of each is enough. */
public final class Refusals {
  public static final RefusalException WRONG_TYPE = new RefusalException(Reply.WRONG_TYPE);
  public static final RefusalException NOT_A_LONG = new RefusalException(Reply.NOT_AN_INTEGER);
  public static final RefusalException NOT_A_FLOAT = new RefusalException(Reply.NOT_A_FLOAT);
  public static final RefusalException OVERFLOW = new RefusalException(
      "ERR increment or decrement would overflow");
  public static final RefusalException NOT_FINITE = new RefusalException(
      "ERR increment would produce NaN or Infinity");
  public static final RefusalException NOT_A_SCORE = new RefusalException(
      "ERR resulting score is not a number (NaN)");
  public static final RefusalException TOO_LONG = new RefusalException(
      "ERR string exceeds maximum allowed size (proto-max-bulk-len)");
  public static final RefusalException NOT_STRINGS = new RefusalException(
      "ERR The specified keys must contain string values");
  public static final RefusalException LCS_TOO_BIG = new RefusalException(
      "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
  public static final RefusalException NO_HYPERLOGLOG = new RefusalException(
      "WRONGTYPE Key is not a valid HyperLogLog string value.");
  public static final RefusalException DAMAGED_HYPERLOGLOG = new RefusalException(
      "INVALIDOBJ Corrupted HLL object detected");
  public static final RefusalException FIELD_NOT_A_LONG = new RefusalException(
      "ERR hash value is not an integer");
  public static final RefusalException FIELD_NOT_A_FLOAT = new RefusalException(
      "ERR hash value is not a float");
  public static final RefusalException NO_SUCH_KEY = new RefusalException(Reply.NO_SUCH_KEY);
  public static final RefusalException INDEX_OUT_OF_RANGE = new RefusalException("ERR index out of range");
  public static final RefusalException DAMAGED_DUMP = new RefusalException(
      "ERR DUMP payload version or checksum are wrong");
  public static final RefusalException BAD_DUMP = new RefusalException("ERR Bad data format");

  public static final RefusalException STREAM_EXHAUSTED = new RefusalException(
      "ERR The stream has exhausted the last possible ID, unable to add more items");
  public static final RefusalException STREAM_ID_NOT_GREATER = new RefusalException(
      "ERR The ID specified in XADD is equal or smaller than the target stream top item");
  public static final RefusalException STREAM_ENTRY_TOO_LARGE = new RefusalException(
      "ERR Elements are too large to be stored");
  public static final RefusalException STREAM_ID_BELOW_TOP = new RefusalException(
      "ERR The ID specified in XSETID is smaller than the target stream top item");
  public static final RefusalException STREAM_ID_BELOW_DELETED = new RefusalException(
      "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
  public static final RefusalException STREAM_ADDED_BELOW_LENGTH = new RefusalException(
      "ERR The entries_added specified in XSETID is smaller than the target stream length");
  public static final RefusalException GROUP_EXISTS = new RefusalException(
      "BUSYGROUP Consumer Group name already exists");

  private Refusals() {}
}
