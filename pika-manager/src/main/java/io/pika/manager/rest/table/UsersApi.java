package io.pika.manager.rest.table;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.StoredUser;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.AttachmentChanges;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.SettingsVersion;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Users of a table. What is put is the whole user but for passwords, which stay when none is given. A change is done when
 * it is answered: nodes that are alive know it, or will in a moment.
 */
public final class UsersApi {
  private static final String USERS = "/api/v1/tables/{table}/users";
  private static final String USER = USERS + "/{user}";
  private static final Duration ANNOUNCED_WITHIN = Duration.ofSeconds(1);
  /** Somebody else may be faster, again and again; not that often. */
  private static final int ATTEMPTS = 20;

  private final Passwords passwords;

  public UsersApi(Passwords passwords) {
    this.passwords = passwords;
  }

  public List<Route> routes() {
    return List.of(Route.get(USERS, Role.VIEWER, UsersApi::list).forTenants(),
        Route.get(USER, Role.VIEWER, UsersApi::show).forTenants(),
        Route.put(USER, Role.OPERATOR, this::put).forTenants(),
        Route.delete(USER, Role.OPERATOR, UsersApi::delete).forTenants());
  }

  private static void list(Call call) {
    TableRecord table = Lookup.table(call);
    Pages.byName(call, "users", call.term().state().attachments(table.holder(), AttachmentKind.USER).values(),
        Attachment::name, user -> view(call, user));
  }

  private static void show(Call call) {
    call.allowQuery();
    Attachment user = find(call, Lookup.table(call));
    if (user == null) {
      throw notFound(call);
    }
    answer(call, user);
  }

  private static void answer(Call call, Attachment user) {
    call.answerVersion(version(call, user));
    call.answer(200, view(call, user));
  }

  /** The topology version would tell a tenant how much the others change. */
  private static long version(Call call, Attachment user) {
    return call.caller().isTenant()
        ? 1 + SettingsVersion.of(HexFormat.of().formatHex(user.content().array()))
        : user.version();
  }

  /** Passwords never go out, nor do their hashes. */
  private static ObjectNode view(Call call, Attachment attachment) {
    StoredUser user = StoredUser.decode(attachment.content());
    ObjectNode json = Call.object().put("name", attachment.name()).put("enabled", user.enabled())
        .put("anyPassword", user.anyPassword()).put("passwords", user.passwordHashes().size())
        .put("etag", Call.etag(version(call, attachment)));
    ArrayNode rules = json.putArray("rules");
    user.rules().forEach(rule -> rules.add(rule.utf8()));
    return json;
  }

  private static @Nullable Attachment find(Call call, TableRecord table) {
    AttachmentKey key = new AttachmentKey(table.holder(), AttachmentKind.USER, call.path("user"));
    return call.term().state().attachments(table.holder(), AttachmentKind.USER).get(key);
  }

  /** As the caller has seen it, if they say what they have seen. */
  private static @Nullable Attachment unchanged(Call call, TableRecord table) {
    Attachment now = find(call, table);
    if (!call.expected().allows(now == null ? 0 : version(call, now))) {
      throw new ApiError(412, Expected.CHANGED, "the user has changed since you read it",
          "read the current version and try again");
    }
    return now;
  }

  private static ApiError notFound(Call call) {
    return new ApiError(404, "user_not_found", "there is no user " + Call.printable(call.path("user")), "");
  }

  private void put(Call call) throws InterruptedException {
    call.allowQuery();
    String name = call.path("user");
    JsonFields body = call.body();
    List<String> rules = body.texts("rules");
    boolean enabled = body.flag("enabled", true);
    boolean anyPassword = body.flag("anyPassword", false);
    String password = body.optionalText("password");
    body.end();
    refuse(name, rules, anyPassword && password != null);
    TableRecord table = Lookup.table(call);
    String hash = password == null ? null : passwords.hashOfUser(password);
    change(call, table, () -> {
      Attachment before = unchanged(call, table);
      List<String> kept = before == null || anyPassword
          ? List.of()
          : StoredUser.decode(before.content()).passwordHashes();
      StoredUser user = new StoredUser(enabled, anyPassword, hash == null ? kept : List.of(hash),
          rules.stream().map(Bytes::of).toList());
      return AttachmentEdit.put(name, user.encode());
    });
    Attachment now = find(call, table);
    if (now == null) {
      throw notFound(call);
    }
    answer(call, now);
  }

  /** Adds a user whose name must be free. */
  public static void create(Call call, TableRecord table, String name, StoredUser user)
      throws InterruptedException {
    change(call, table, () -> {
      if (call.term().state().attachments(table.holder(), AttachmentKind.USER)
          .containsKey(new AttachmentKey(table.holder(), AttachmentKind.USER, name))) {
        throw new ApiError(409, "user_exists", "there is already a user or token " + name,
            "choose another name, or delete that user first");
      }
      return AttachmentEdit.put(name, user.encode());
    });
  }

  private static void refuse(String name, List<String> rules, boolean contradicts) {
    if (name.equals(StoredUser.DEFAULT)) {
      throw ApiError.badRequest("invalid_name", "the user default is managed through the table's password",
          "PUT .../password changes it");
    }
    if (!StoredUser.isName(name)) {
      throw ApiError.badRequest("invalid_name", "invalid user name",
          "use at most " + Attachment.MAX_NAME_BYTES + " bytes, without spaces, @ or control characters");
    }
    for (String rule : rules) {
      if (!StoredUser.hasShapeOfARule(rule)) {
        throw ApiError.badRequest("invalid_rule", "invalid ACL rule: " + Call.printable(rule),
            "examples: ~app:*  %R~shared:*  &news  +@read  +set  -@dangerous  +config|get  (~tmp:* +@all)");
      }
    }
    if (contradicts) {
      throw ApiError.badRequest("invalid_field", "password and anyPassword cannot be combined", "");
    }
  }

  private static void delete(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    TableRecord table = Lookup.table(call);
    if (find(call, table) == null) {
      throw notFound(call);
    }
    change(call, table, () -> {
      unchanged(call, table);
      return AttachmentEdit.remove(call.path("user"));
    });
    call.answer(200, Call.object().put("deleted", call.path("user")));
  }

  private interface Change {
    AttachmentEdit edit();
  }

  /** For what there is now; made anew when somebody else was faster. */
  private static void change(Call call, TableRecord table, Change change) throws InterruptedException {
    for (int attempt = 1;; attempt++) {
      long expected = call.term().state().attachedVersion(table.holder(), AttachmentKind.USER);
      try {
        long version = StateChanges.decide(call, new Request.ChangeAttachments(table.holder(),
            AttachmentKind.USER, expected, List.of(change.edit())));
        call.term().awaitNodes(version, ANNOUNCED_WITHIN);
        return;
      } catch (ApiError refused) {
        if (!refused.code().equals(AttachmentChanges.CONFLICT) || attempt == ATTEMPTS) {
          throw refused;
        }
      }
    }
  }
}
