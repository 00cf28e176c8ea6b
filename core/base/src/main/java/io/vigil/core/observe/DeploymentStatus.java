package io.vigil.core.observe;

import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/** A data node's view of its deployment, for the web console and metrics. */
public interface DeploymentStatus {
  /** {@code info} is this node's INFO. */
  void write(JsonObject out, InfoFields info);

  /** Adds the load and failovers of the shard that has the node {@code shard}, or else of all. */
  default void writeActivity(JsonObject out, String shard) {}

  default void addMetrics(Metrics out) {}

  /** Further fields that become metrics, to be appended to INFO. */
  default String figures() {
    return "";
  }

  /** The nodes that the doctor examines, beginning with this one; empty if none are known. */
  default List<Address> addresses() {
    return List.of();
  }

  /** Those of them that do not answer this node. */
  default List<Address> silent() {
    return List.of();
  }

  /** CLUSTER NODES, or empty. */
  default String nodesText() {
    return "";
  }

  /** True if the nodes record the points of their charts together. */
  default boolean recordsPoints() {
    return false;
  }

  /** Those points, or null. {@code shard} is as in {@link #writeActivity}. */
  default Supplier<List<JsonObject>> points(String shard) {
    return null;
  }

  /** Starts recording those points. */
  default void requestPoints() {}
}
