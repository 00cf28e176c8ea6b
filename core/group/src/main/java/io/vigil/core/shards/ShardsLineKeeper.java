package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.GroupList;
import io.vigil.core.env.Disk;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps the other shards in the {@code vigil-shards} line of the first group's nodes. A first group
 * that has lost its data directories has nothing else to tell it that it is not alone.
 */
final class ShardsLineKeeper {
  private final Shards node;
  private final Supplier<ConfigRewriter> configuration;
  private ShardMap seen;

  ShardsLineKeeper(Shards node, Supplier<ConfigRewriter> configuration) {
    this.node = node;
    this.configuration = configuration;
  }

  void step() {
    ShardMap map = node.map();
    if (map == null || map == seen || !node.isFirst() || node.isDisplaced()) {
      return;
    }
    if (node.settings.isMemoryOnly()) {
      return; // Such a group starts empty after every full stop, and needs no operator for that.
    }
    boolean shrunk = seen != null && map.shards().size() < seen.shards().size();
    seen = map;
    List<Shard> others = map.shards().subList(1, map.shards().size());
    List<Address> later = ShardsLine.of(node.settings).laterNodes();
    if (shrunk || !others.stream().allMatch(each -> isListed(each, later))) {
      List<Address> all = new ArrayList<>(node.settings.vigilGroup.get());
      others.forEach(each -> all.addAll(each.nodes()));
      write(all);
    }
  }

  private static boolean isListed(Shard shard, List<Address> later) {
    return shard.nodes().stream().anyMatch(later::contains);
  }

  private void write(List<Address> all) {
    GroupList line = node.settings.vigilShards;
    List<Address> old = line.get();
    if (old.equals(all) || !line.adjust(all)) {
      return;
    }
    String text = line.name() + " " + line.text();
    String path = configuration.get() == null ? null : configuration.get().path();
    Disk disk = node.env.disk();
    node.env.offloadOrWarn(
        StateFile.LANE,
        "Put '"
            + text
            + "' in this node's configuration, so that the first group waits for the other shards"
            + " if it loses its data. The node cannot do that itself",
        () -> {
          String edited = path == null ? null : line.replaceIn(disk.readText(path), old, text);
          if (edited == null) {
            throw new IOException("no configuration file has the line that it started with");
          }
          disk.replace(path, path + ".shards.tmp", edited.getBytes(StandardCharsets.ISO_8859_1));
        });
  }
}
