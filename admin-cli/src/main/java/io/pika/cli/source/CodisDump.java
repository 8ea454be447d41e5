package io.pika.cli.source;

import io.pika.cli.show.Cells;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A product of Codis 3 as {@code codis-admin --config-dump} writes it: slots with their group, groups with their servers, of which the
 * first is the master. Codis finds the slot of a key by CRC32, we by CRC16: slots cannot be taken over as they are, so data comes by
 * {@code ./pika import} from each master, and what is left of the dump is how many slots there were and where the masters are.
 */
public final class CodisDump {
  private static final int MOST_SLOTS = 16384;

  private final int slots;
  /** By group: its master, and how many slots it has. */
  private final SortedMap<Integer, Master> masters;
  private final int moving;

  private record Master(String address, int slots) {}

  private CodisDump(int slots, SortedMap<Integer, Master> masters, int moving) {
    this.slots = slots;
    this.masters = masters;
    this.moving = moving;
  }

  public static CodisDump read(Path file) throws IOException {
    try {
      JsonNode dump = JsonMapper.shared().readTree(file);
      if (!dump.path("slots").isArray() || !dump.path("group").isArray()) {
        throw new IOException(
            file + " is not a dump of a Codis 3 product: the lists slots and group are missing"
                + " (for Codis 2: codis-admin --config-convert first)");
      }
      return of(dump);
    } catch (JacksonException torn) {
      throw new IOException(file + " is not valid JSON: " + torn.getOriginalMessage(), torn);
    }
  }

  private static CodisDump of(JsonNode dump) throws IOException {
    SortedMap<Integer, Integer> led = new TreeMap<>();
    int moving = 0;
    for (JsonNode slot : dump.path("slots")) {
      led.merge(slot.path("group_id").asInt(), 1, Integer::sum);
      moving += slot.path("action").path("state").asString("").isEmpty() ? 0 : 1;
    }
    SortedMap<Integer, Master> masters = new TreeMap<>();
    for (JsonNode group : dump.path("group")) {
      int id = group.path("id").asInt();
      String address = group.path("servers").path(0).path("server").asString("");
      if (led.containsKey(id) && address.isEmpty()) {
        throw new IOException("group " + id + " of the dump has slots and no server");
      }
      if (led.containsKey(id)) {
        masters.put(id, new Master(address, led.get(id)));
      }
    }
    return new CodisDump(dump.path("slots").size(), masters, moving);
  }

  /** Commands, in their order. */
  public List<String> steps(String table) {
    int rounded = Math.clamp(Integer.highestOneBit(Math.max(1, 2 * slots - 1)), 1, MOST_SLOTS);
    List<String> steps = new ArrayList<>();
    steps.add("./pika table create " + table + " --slots " + rounded + " --password-prompt");
    masters.values().forEach(master -> steps.add("./pika import redis://" + master.address() + " --table "
        + table + " --replace --until-caught-up"));
    return steps;
  }

  /** What becomes of the rest. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    notes.add("The product has " + Cells.count(slots, "slots") + " in "
        + Cells.count(masters.size(), "groups") + ": "
        + String.join(", ", masters.entrySet().stream()
            .map(each -> "group " + each.getKey() + " (" + each.getValue().slots() + ")").toList())
        + ". They become slots of one table, which the manager places on the available nodes.");
    notes.add(
        "Not migrated: the mapping of keys to slots (Codis uses another hash), proxies, sentinels, replicas and"
            + " session_auth: every node accepts clients, and the table has a password of its own.");
    if (moving > 0) {
      notes.add("warning: Codis is moving " + Cells.count(moving, "slots")
          + ": wait until that has finished, or keys will be missed");
    }
    return notes;
  }
}
