package io.pika.manager.rest.access;

import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.Role;
import java.util.List;
import java.util.SortedMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Who changed what, the newest first. Addresses and names of people are in it, so it is for administrators. */
public final class AuditApi {
  private static final int MOST_A_PAGE = 1000;
  private static final int USUAL_A_PAGE = 100;

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/audit", Role.ADMIN, AuditApi::list));
  }

  private static void list(Call call) {
    call.allowQuery("limit", "before", "account", "subject");
    int limit = call.query("limit", USUAL_A_PAGE, 1, MOST_A_PAGE);
    long before = call.query("before", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
    String account = call.query("account");
    String subject = call.query("subject");
    List<AuditRecord> page = call.term().state().access().audit(before).stream()
        .filter(entry -> (account == null || entry.by().equals(account))
            && (subject == null || entry.isAbout(subject)))
        .limit(limit + 1L).toList();
    ObjectNode json = Call.object();
    ArrayNode entries = json.putArray("entries");
    page.stream().limit(limit).forEach(entry -> entries.add(view(entry)));
    if (page.size() > limit) {
      json.put("next", page.get(limit - 1).id());
    }
    call.answer(200, json);
  }

  private static ObjectNode view(AuditRecord entry) {
    ObjectNode json = Call.object().put("id", entry.id()).put("at", Views.time(entry.atMs()))
        .put("by", entry.by()).put("from", entry.from()).put("action", entry.action())
        .put("subject", entry.subject()).put("outcome", entry.outcome());
    json.set("before", facts(entry.before()));
    json.set("after", facts(entry.after()));
    return json;
  }

  private static ObjectNode facts(SortedMap<String, String> facts) {
    ObjectNode json = Call.object();
    facts.forEach(json::put);
    return json;
  }
}
