package io.pika.manager.state.job;

/** One step of a job; doing it twice is doing it once. */
public enum JobStep {
  /** The arguments of a task are stored. */
  ACCEPT("accept the request"),
  /** The name and the id are taken. */
  RESERVE("reserve the name and id"),
  /** Nodes for the slots are chosen and written down. */
  PLACE("place slots on nodes"),
  /** Every leader says that it knows the table; then the table is ready. */
  CONFIRM("wait for the leaders"),
  /** Every node that is alive says that it knows the change. */
  ANNOUNCE("notify all nodes"),
  /** The change is written down. */
  CHANGE("change the table"),
  /** Replicas are added and filled, or taken away, until there are as many as asked for. */
  RESHAPE("add or remove replicas"),
  /** Clients are refused from here on; there is no way back. */
  MARK("mark for removal"),
  /** Every node says that no data is left; then the id is forgotten. */
  PURGE("delete the data on every node"),
  /** Other nodes get copies of what has several, and the node counts for nothing any more. */
  EVACUATE("rebuild its replicas on other nodes"),
  /** It is written down which slots go where. */
  PLAN("plan the slot moves"),
  /** Other nodes get the data of slots while clients work, then the slots themselves. */
  MOVE("move the slots"),
  /** Others lead what a node leads, then its process ends; until it is back and has everything. */
  RESTART("transfer leadership and restart the node"),
  /** A node that was restarted leads again what it led before. */
  TAKE_BACK("return leadership to the node"),
  /** Slots are added while clients work, each with half of the keys of another one. */
  DOUBLE("split each slot in two"),
  SPLIT("split the range"),
  MERGE("merge the ranges"),
  /** A task calls nodes, outside the controller's loop. */
  RUN("process the data"),
  /** The slots of a removed node get other leaders, without their data. */
  REPLACE("reassign its slots to other nodes");

  private final String text;

  JobStep(String text) {
    this.text = text;
  }

  /** Whether the job's moves are what is being done. */
  public boolean moves() {
    return this == MOVE || this == RESTART || this == TAKE_BACK || this == MERGE;
  }

  /** Whether it gives keys to other slots. A cluster runs one such step at a time. */
  public boolean repartitions() {
    return this == DOUBLE || this == SPLIT || this == MERGE;
  }

  public String text() {
    return text;
  }
}
