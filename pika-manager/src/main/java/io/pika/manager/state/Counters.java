package io.pika.manager.state;

/**
 * What only grows. Every transaction writes them and compares their revision, so that no two managers ever write
 * on the same knowledge.
 *
 * @param topologyVersion of the newest change that nodes must know
 */
public record Counters(long topologyVersion, int nextTable, int nextNode, long nextJob, int nextToken,
    long nextAudit, int nextTenant) {
  /** Table 0 is {@code default}; version 0 and node 0 mean "none yet". */
  public static final Counters FIRST = new Counters(0, 1, 1, 1, 1, 1);

  /** Of a cluster that has never had a tenant. */
  public Counters(long topologyVersion, int nextTable, int nextNode, long nextJob, int nextToken,
      long nextAudit) {
    this(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit, 1);
  }

  Counters withTopologyVersion(long version) {
    return new Counters(version, nextTable, nextNode, nextJob, nextToken, nextAudit, nextTenant);
  }

  Counters tableTaken() {
    return new Counters(topologyVersion, Math.incrementExact(nextTable), nextNode, nextJob, nextToken,
        nextAudit, nextTenant);
  }

  Counters nodeTaken() {
    return new Counters(topologyVersion, nextTable, Math.incrementExact(nextNode), nextJob, nextToken,
        nextAudit, nextTenant);
  }

  Counters jobTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob + 1, nextToken, nextAudit, nextTenant);
  }

  Counters tokenTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, Math.incrementExact(nextToken),
        nextAudit, nextTenant);
  }

  Counters auditTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit + 1, nextTenant);
  }

  Counters tenantTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit,
        Math.incrementExact(nextTenant));
  }
}
