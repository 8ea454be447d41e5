package io.pika.proxy.rdb;

/** Whether an export has the expiry times of hash fields, which only Redis 7.4 and later can load. */
public enum FieldTtls {
  KEEP, DROP
}
