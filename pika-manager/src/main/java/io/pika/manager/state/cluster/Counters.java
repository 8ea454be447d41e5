package io.pika.manager.state.cluster;

/**
 * What only grows. Every transaction writes them and compares their revision, so that no two managers ever write
 * on the same knowledge.
 *
 * @param topologyVersion of the newest change that nodes must know
 */
public record Counters(long topologyVersion, int nextTable, int nextNode, long nextJob, int nextToken,
    long nextAudit, int nextTenant, int nextRaftGroup) {
  /** Table 0 is {@code default}; version 0 and node 0 mean "none yet". */
  public static final Counters FIRST = new Counters(0, 1, 1, 1, 1, 1);

  /** Of a cluster that has never had a tenant or a raft table. */
  public Counters(long topologyVersion, int nextTable, int nextNode, long nextJob, int nextToken,
      long nextAudit) {
    this(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit, 1, 1);
  }

  public Counters withTopologyVersion(long version) {
    return new Counters(version, nextTable, nextNode, nextJob, nextToken, nextAudit, nextTenant,
        nextRaftGroup);
  }

  public Counters tableTaken() {
    return new Counters(topologyVersion, Math.incrementExact(nextTable), nextNode, nextJob, nextToken,
        nextAudit, nextTenant, nextRaftGroup);
  }

  public Counters nodeTaken() {
    return new Counters(topologyVersion, nextTable, Math.incrementExact(nextNode), nextJob, nextToken,
        nextAudit, nextTenant, nextRaftGroup);
  }

  public Counters jobTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob + 1, nextToken, nextAudit, nextTenant,
        nextRaftGroup);
  }

  public Counters tokenTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, Math.incrementExact(nextToken),
        nextAudit, nextTenant, nextRaftGroup);
  }

  public Counters auditTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit + 1, nextTenant,
        nextRaftGroup);
  }

  public Counters tenantTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit,
        Math.incrementExact(nextTenant), nextRaftGroup);
  }

  public Counters raftGroupTaken() {
    return new Counters(topologyVersion, nextTable, nextNode, nextJob, nextToken, nextAudit, nextTenant,
        Math.incrementExact(nextRaftGroup));
  }
}
