package io.pika.manager.state;

import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.LoginRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Who may log in, and who has. */
public interface AccessView {
  @Nullable
  AccountRecord account(String name);

  /** Those of the default tenant are the operators'. */
  List<AccountRecord> accountsOf(String tenant);

  @Nullable
  LoginRecord login(String id);

  List<LoginRecord> logins();

  /** See {@link Footprint}. */
  long auditBytes();

  /** Durable entries only, the oldest first. */
  List<AuditRecord> oldestAudit(int count);
}
