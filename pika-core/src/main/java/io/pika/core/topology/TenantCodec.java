package io.pika.core.topology;

import io.pika.core.model.Limits;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.core.rpc.LimitsEntry;
import io.pika.core.rpc.TenancyEntry;
import io.pika.core.rpc.TenantEntry;

/** Converts tenants and limits to and from protobuf. */
public final class TenantCodec {
  private TenantCodec() {}

  public static TenantEntry encode(Tenant tenant) {
    return TenantEntry.newBuilder().setId(tenant.id()).setName(tenant.name())
        .setPasswordHash(tenant.passwordHash())
        .setLimits(encode(tenant.limits())).setSharedDatabases(tenant.sharedDatabases())
        .addAllAllowList(tenant.allowList().stream().map(Cidr::toString).toList()).build();
  }

  public static Tenant decode(TenantEntry entry) {
    return new Tenant(entry.getId(), entry.getName(), entry.getPasswordHash(), decode(entry.getLimits()),
        entry.getAllowListList().stream().map(Cidr::parse).toList(), entry.getSharedDatabases());
  }

  public static TenancyEntry encode(Tenancy tenancy) {
    return TenancyEntry.newBuilder().setTenant(tenancy.tenant()).setDatabase(tenancy.database())
        .setLimits(encode(tenancy.limits())).setScope(tenancy.scope()).setHeld(tenancy.held())
        .setEvictAtBytes(tenancy.evictAtBytes()).build();
  }

  public static Tenancy decode(TenancyEntry entry) {
    return new Tenancy(entry.getTenant(), entry.getDatabase(), decode(entry.getLimits()), entry.getScope(),
        entry.getHeld(), entry.getEvictAtBytes());
  }

  private static LimitsEntry encode(Limits limits) {
    return LimitsEntry.newBuilder().setRequestUnitsPerSecond(limits.requestUnitsPerSecond())
        .setBurstRequestUnits(limits.burstRequestUnits()).setConnections(limits.connections())
        .setStoredBytes(limits.storedBytes()).setTables(limits.tables())
        .setMonthlyRequestUnits(limits.monthlyRequestUnits()).setSpendLimitCents(limits.spendLimitCents())
        .build();
  }

  private static Limits decode(LimitsEntry entry) {
    return entry.getSerializedSize() == 0
        ? Limits.NONE
        : new Limits(entry.getRequestUnitsPerSecond(), entry.getBurstRequestUnits(), entry.getConnections(),
            entry.getStoredBytes(), entry.getTables(), entry.getMonthlyRequestUnits(),
            entry.getSpendLimitCents());
  }
}
