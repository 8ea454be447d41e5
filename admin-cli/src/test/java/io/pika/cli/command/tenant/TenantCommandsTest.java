package io.pika.cli.command.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.api.FakeManager;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TenantCommandsTest {
  private final FakeManager manager;
  private final Path checkout;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  TenantCommandsTest(@TempDir Path checkout) throws IOException {
    this.checkout = checkout;
    this.manager = new FakeManager();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  @Test
  void setSendsOnlyTheGivenLimitsInTheUnitsOfTheApi() {
    manager.otherwise = "{}";
    assertThat(run("tenant set acme --rate 0 --storage 1.5kb --spend-limit 19.99 --allow-any")).isZero();
    assertThat(manager.asked).containsExactly(
        """
            PUT /api/v1/tenants/acme {"limits":{"requestUnitsPerSecond":0,"storedBytes":1536,"spendLimitCents":1999},"allowList":[]}""");
  }

  @Test
  void invalidOptionsSendNothing() {
    for (String line : List.of("tenant set acme", "tenant set acme --rate -1",
        "tenant set acme --spend-limit 0.001", "table limits t --storage much",
        "tenant set acme --allow 10.0.0.0/8 --allow-any", "usage acme/shop --month", "usage --csv -o json",
        "tenant create acme --generate-password --password pw",
        "tenant password acme --generate-password --none",
        "tenant password acme --generate-password --password-stdin", "encryption --token t rotate")) {
      assertThat(run(line)).as(line).isEqualTo(ExitCode.USAGE);
    }
    assertThat(manager.asked).isEmpty();
  }

  @Test
  void deleteNeedsConfirmationAndSparesANewTenantOfTheSameName() {
    manager.answer("GET /tenants/acme", 200, "{\"id\": 1, \"name\": \"acme\"}")
        .answer("DELETE /tenants/acme?force=true", 202, "{\"state\": \"deleting\"}")
        .answer("GET /tenants?limit=1&prefix=acme", 200, "{\"tenants\": [{\"id\": 1}]}")
        .answer("GET /tenants?limit=1&prefix=acme", 200, "{\"tenants\": [{\"id\": 2}]}");
    assertThat(run("tenant delete acme --force")).isEqualTo(ExitCode.FAILED);
    assertThat(run("tenant delete acme --force --yes")).isZero();
    assertThat(manager.asked).hasSize(5).filteredOn(request -> request.startsWith("DELETE")).hasSize(1);
  }

  @Test
  void usageHasATotalRowExceptInTsv() {
    manager.answer("GET /usage?table=acme%2Fshop", 200,
        """
            {"items": [{"hour": "H", "tenant": "acme", "table": "shop", "requestUnits": 12, "cost": 1.2E-5}], "total": {"requestUnits": 12}}""");
    assertThat(run("usage acme/shop")).isZero();
    assertThat(out.toString()).containsPattern("H +acme +shop +12 .* 0.000012\ntotal +12");
    assertThat(run("usage acme/shop -o tsv")).isZero();
    assertThat(out.toString()).hasLineCount(1);
  }

  @Test
  void aBranchWithoutAPrefixIsLookedUpInItsSourcesTenant() {
    manager
        .answer("POST /tables/acme%2Fshop/branches", 200, "{\"status\": \"done\", \"table\": \"acme/copy\"}")
        .answer("GET /tables/acme%2Fcopy", 200, "{\"serverless\": {\"url\": \"redis://copy\"}}");
    assertThat(run("table branch acme/shop copy")).isZero();
    assertThat(out.toString()).contains("table acme/copy is ready", "redis://copy");
  }

  @Test
  void aRotationFailsIfAnotherManagerEndsItWithTheOldKey() {
    manager.answer("GET /encryption", 200, "{\"masterKey\": \"old\", \"pending\": 0}")
        .answer("POST /encryption/rotate", 202, "{\"masterKey\": \"new\", \"pending\": 2}");
    assertThat(run("encryption rotate")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("master key old instead of new", "keep the old master key");
  }

  @Test
  void anIncompleteRotationFails() {
    manager.otherwise = "{\"pending\": 2, \"error\": \"no such bucket\"}";
    assertThat(run("encryption rotate --timeout 0")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("keep the old master key", "no such bucket");
  }

  private int run(String line) {
    out.getBuffer().setLength(0);
    return new InProcessCli(Map.of("PIKA_MANAGER", manager.url()), checkout, out, err).run(line.split(" "));
  }
}
