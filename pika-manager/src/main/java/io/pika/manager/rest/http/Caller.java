package io.pika.manager.rest.http;

import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.request.Request;
import org.jspecify.annotations.Nullable;

/**
 * Whose request it is.
 *
 * @param name of the account or of the token
 * @param token 0: an account
 * @param login null: the token came with the request itself
 * @param address where it comes from
 * @param tenant the id of the tenant that the caller is confined to; that of the default tenant for operators
 */
public record Caller(String name, Role role, int token, @Nullable LoginRecord login, String address,
    int tenant) {
  /** Of a route that is open to all. */
  public static Caller nobody(String address) {
    return new Caller("", Role.VIEWER, 0, null, address, Tenant.DEFAULT_ID);
  }

  /** As the audit log names them. */
  public Request.Author author() {
    return new Request.Author(token == 0 ? name : "token " + name, address, tenant);
  }

  /** Whether nobody has logged them out or revoked their token since; for answers that go on for long. */
  public boolean isStillLetIn(ClusterState state) {
    TenantRecord owner = state.tenant(tenant);
    return owner != null && !owner.deleting()
        && (login == null ? state.token(token) != null : state.access().login(login.id()) != null);
  }

  /** Different for all that there are, whatever they are called. */
  public String key() {
    return token == 0 ? "account " + name + (isTenant() ? " " + tenant : "") : Integer.toString(token);
  }

  public boolean isTenant() { return tenant != Tenant.DEFAULT_ID; }

  public boolean maySee(int owner) {
    return !isTenant() || tenant == owner;
  }

  public String tenantName() {
    return TenantNames.tenantOf(name);
  }

  /** Tenants see local names, operators qualified ones. */
  public String visibleName(String qualifiedName) {
    return isTenant() ? TenantNames.localOf(qualifiedName) : qualifiedName;
  }

  /** The qualified form of a name that the caller sent. A tenant always gets its own prefix, so a foreign name matches nothing. */
  public String qualify(String given) {
    String prefix = tenantName() + "/";
    return TenantNames.qualify(tenantName(),
        given.startsWith(prefix) ? given.substring(prefix.length()) : given);
  }

  /** The name for a copy or a renaming of a table. Without a prefix it stays in that table's tenant. */
  public String qualifyBeside(String sourceName, String given) {
    return qualify(TenantNames.isQualified(given)
        ? given
        : TenantNames.qualify(TenantNames.tenantOf(sourceName), given));
  }
}
