package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;
import java.util.List;

/**
 * What {@code vigil-shards} says about this node's group. It lists the first group's nodes, and may
 * go on with those of other shards.
 *
 * @param group this node's {@code vigil-group}
 * @param aliases listed addresses that lead to this group, although {@code group} lacks them
 */
public record ShardsLine(List<Address> listed, List<Address> group, List<Address> aliases) {
  public static ShardsLine of(Settings settings) {
    return new ShardsLine(settings.vigilShards.get(), settings.vigilGroup.get(), List.of());
  }

  /** Adds other spellings of this group's nodes. */
  ShardsLine withOwn(List<Address> more) {
    return new ShardsLine(listed, group, more);
  }

  private boolean isOwn(Address node) {
    return group.contains(node) || aliases.contains(node);
  }

  /** A line for the first group alone may still begin with a node that has been replaced. */
  boolean namesOwnGroupFirst() {
    long own = listed.stream().filter(this::isOwn).count();
    return isOwn(listed.get(0)) || (listed.size() <= group.size() && 2 * own > listed.size());
  }

  /** In the first group: the other shards' nodes. */
  List<Address> laterNodes() {
    return listed.size() <= group.size() ? List.of() : others();
  }

  /** The addresses among which the first group is found. */
  public List<Address> seeds() {
    return namesOwnGroupFirst()
        ? listed.stream().filter(each -> !laterNodes().contains(each)).toList()
        : others();
  }

  List<Address> others() {
    return listed.stream().filter(each -> !isOwn(each)).toList();
  }
}
