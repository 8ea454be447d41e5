package io.pika.manager.state;

import io.pika.core.model.Attachment;
import io.pika.core.model.ClusterConfig;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;

/** One event: what a record is from now on, or that it is gone. All durable state comes from these. */
public sealed interface Change {
  record TablePut(TableRecord table) implements Change {}

  record TableGone(int id) implements Change {}

  /** Never at feature level 1, whose managers refuse the key. */
  sealed interface OfTenant extends Change {
    int id();
  }

  record TenantPut(TenantRecord tenant) implements OfTenant {
    @Override
    public int id() {
      return tenant.id();
    }
  }

  record TenantGone(int id) implements OfTenant {}

  record AttachmentPut(AttachmentKey key, Attachment attachment) implements Change {}

  record AttachmentGone(AttachmentKey key) implements Change {}

  record NodePut(NodeRecord node) implements Change {}

  record NodeGone(int id) implements Change {}

  record JobPut(JobRecord job) implements Change {}

  record JobGone(long id) implements Change {}

  record TokenPut(TokenRecord token) implements Change {}

  record TokenGone(int id) implements Change {}

  /** About people: who may log in, who has, and what they have done. */
  sealed interface OfAccess extends Change {
    /** Of two changes with an equal one the later replaces the earlier. */
    String record();
  }

  record AccountPut(AccountRecord account) implements OfAccess {
    @Override
    public String record() {
      return "account " + account.name();
    }
  }

  record AccountGone(String name) implements OfAccess {
    @Override
    public String record() {
      return "account " + name;
    }
  }

  record LoginPut(LoginRecord login) implements OfAccess {
    @Override
    public String record() {
      return "login " + login.id();
    }
  }

  record LoginGone(String id) implements OfAccess {
    @Override
    public String record() {
      return "login " + id;
    }
  }

  record AuditPut(AuditRecord entry) implements OfAccess {
    @Override
    public String record() {
      return "audit " + entry.id();
    }
  }

  record AuditGone(long id) implements OfAccess {
    @Override
    public String record() {
      return "audit " + id;
    }
  }

  record ClusterPut(ClusterRecord cluster) implements Change {}

  /** Never at feature level 1, whose managers refuse the key. */
  record ConfigPut(ClusterConfig config) implements Change {}

  record CountersPut(Counters counters) implements Change {}
}
