package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node's place in its deployment, as its INFO tells. */
public interface NodeView {
  InfoFields info();

  /** A reply other than text, such as an error, gives a view without fields. */
  static NodeView of(Reply info) {
    InfoFields fields = InfoFields.parse(info instanceof Reply.Bulk ? info.utf8() : "");
    return () -> fields;
  }

  default String runId() {
    return info().text("run_id");
  }

  default String history() {
    return info().text("master_replid");
  }

  default String previousHistory() {
    return info().text("master_replid2");
  }

  default long offset() {
    return info().number("master_repl_offset");
  }

  default boolean isBeforeRedis7() {
    return !info().has("vigil_version") && info().text("redis_version").matches("[1-6]\\..*");
  }

  /** Redis would wait for a tool's link to acknowledge, until its {@code shutdown-timeout}. */
  default boolean isShuttingDown() {
    return info().has("shutdown_in_milliseconds");
  }

  default boolean isClustered() {
    return info().is("cluster_enabled", "1");
  }

  default boolean isSelfManaged() {
    return info().has("vigil_group_name");
  }

  /** The shards that it knows, the first group first; none without {@code vigil-shards}. */
  default List<InfoFields> shards() {
    return info().numbered("vigil_shards_member");
  }

  /** The nodes of one of {@link #shards}, or of a shard in SHARDS STATUS. */
  static List<Address> nodesOf(InfoFields shard) {
    return Stream.of(shard.text("nodes").split(" ", -1))
        .map(Address::parse)
        .filter(Objects::nonNull)
        .toList();
  }

  /** True if other groups have, or are about to get, some of the deployment's keys. */
  default boolean isOneOfSeveralShards() {
    return info().number("vigil_shards_count") > 1 || info().is("vigil_shard_is_first", "0");
  }

  default boolean isStrong() {
    return info().number("vigil_voters") > 0 || isSelfManaged();
  }

  /** In strong mode, a node can have the role without having been elected. */
  default boolean isPrimary() {
    return info().is("role", "master")
        && (!isStrong() || info().is("vigil_consensus_state", "serving"));
  }

  default boolean isReplica() {
    return info().has("master_host");
  }

  /** A witness reports the role and link of a replica, but has no data. */
  default boolean isWitness() {
    return info().is("vigil_group_is_witness", "1");
  }

  /** The witness of its group; null without one. */
  default Address witness() {
    return Address.parse(info().text("vigil_group_witness"));
  }

  default boolean isLinked() {
    return info().is("master_link_status", "up");
  }

  /** The node that this one replicates, or null. */
  default Address.Tcp source() {
    return isReplica()
        ? Address.of(info().text("master_host"), info().number("master_port"))
        : null;
  }

  /** The {@code slaveN} fields of servers. Tools that replicate announce no port. */
  default List<InfoFields> replicas() {
    return info().replicas().stream().filter(each -> each.number("port") != 0).toList();
  }

  /** Its address in its group, whichever way it was reached; null for another node. */
  default Address groupAddress() {
    return Address.parse(info().text("vigil_group_self"));
  }

  /** The voters that it lists by address. */
  default List<Address> voters() {
    return IntStream.iterate(0, i -> info().has("vigil_voter" + i), i -> i + 1)
        .mapToObj(i -> Address.parse(info().parts("vigil_voter" + i).text("name")))
        .filter(Objects::nonNull)
        .toList();
  }

  default String groupId() {
    return info().text("vigil_group_id");
  }

  /** The last epoch in which its group went on without some writes, or 0. */
  default long lossEpoch() {
    return info().number("vigil_group_last_loss_epoch");
  }

  /** True if {@code other} is of the same group, but has not learnt of a forced promotion. */
  default boolean overrules(NodeView other) {
    return lossEpoch() > other.lossEpoch()
        && info().is("vigil_group_id", other.info().text("vigil_group_id"));
  }

  /** Its {@code vigil-group-site}; empty if it has none. */
  default String site() {
    return info().text("vigil_group_site");
  }

  /** The members of both sites of its group, by address; none without a standby site. */
  default Map<Address, InfoFields> siteMembers() {
    Map<Address, InfoFields> members = new LinkedHashMap<>();
    for (InfoFields each : info().numbered("vigil_group_site_member")) {
      members.put(Address.parse(each.text("addr")), each);
    }
    members.remove(null);
    return members;
  }

  /**
   * Every node that its INFO names; a new kind of peer belongs here. Replicas are optional, since
   * INFO has only their source addresses, which behind NAT lead nowhere.
   */
  default List<Address> neighbours(boolean withReplicas) {
    List<Address> found = new ArrayList<>();
    found.add(groupAddress());
    if (withReplicas) {
      replicas().forEach(each -> found.add(Address.of(each)));
    }
    found.add(source());
    found.add(Address.parse(info().text("vigil_group_primary")));
    found.addAll(isSelfManaged() ? voters() : List.of());
    found.addAll(siteMembers().keySet());
    shards().forEach(shard -> found.addAll(nodesOf(shard)));
    found.removeIf(Objects::isNull);
    return found;
  }
}
