package io.pika.cli.mirror;

import io.pika.cli.source.Following;
import io.pika.cli.transfer.Choice;
import io.pika.proxy.rdb.FieldTtls;

/**
 * The user's choices for a mirror.
 *
 * @param keysPerSecond limit of each scan; 0: none
 * @param sampleKeys how many keys are compared once more after the stop; 0: see the share
 * @param sampleShare of all keys, 0 to 1
 */
public record MirrorOptions(Choice choice, Following following, int workers, long keysPerSecond,
    int sampleKeys, double sampleShare, FieldTtls fieldTtls, boolean skipModules) {

  boolean verifies() {
    return sampleKeys > 0 || sampleShare > 0;
  }
}
