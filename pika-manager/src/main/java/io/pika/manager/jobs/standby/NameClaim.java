package io.pika.manager.jobs.standby;

/**
 * The name that a table of the primary has in its newest descriptor that has arrived.
 *
 * @param sinceVersion the version of the first descriptor that was read with this name; 0 if none was read
 */
record NameClaim(String name, long sinceVersion) {
  /** The claim after reading a descriptor that is not older than those before. */
  NameClaim after(String newName, long version) {
    return sinceVersion > 0 && name.equals(newName) ? this : new NameClaim(newName, version);
  }
}
