package io.pika.core.model;

/** How a table treats commands, transactions and scripts whose keys are in several slots. */
public enum CrossSlot {
  /** They are answered CROSSSLOT, as in a Redis Cluster. */
  REFUSE,
  /** Some commands run in steps, each of which is atomic. The rest is refused. */
  SERVE,
  /** They run as distributed transactions. Needs {@link FeatureLevel#SERVERLESS}. */
  ATOMIC;

  /** The mode of a new table that names none. */
  public static CrossSlot defaultAt(int featureLevel) {
    return featureLevel >= FeatureLevel.SERVERLESS ? ATOMIC : REFUSE;
  }
}
