package io.vigil.core.node;

import io.vigil.core.base.KeySlot;
import io.vigil.core.config.Settings;
import io.vigil.core.link.Dialer;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.router.Directory;
import io.vigil.core.shards.OwnSlots;
import java.util.BitSet;

/** A node with {@code vigil-shards}: a group's node, whose group is one shard of several. */
final class ShardsMode extends GroupMode {
  final OwnSlots slots;
  final Directory directory;

  ShardsMode(Node node) {
    super(node);
    Settings settings = node.settings;
    slots = new OwnSlots(settings.vigilShardsDatabase.getInt());
    Dialer anonymous =
        new Dialer(node.env, settings.bindSourceAddr.orNull(), settings.tlsReplication.get());
    directory = new Directory(anonymous, settings.vigilShards.get());
  }

  @Override
  void create(DataSet data, String secret) {
    super.create(data, secret);
    BitSet all = new BitSet();
    all.set(0, KeySlot.COUNT);
    slots.update(all, new BitSet(), true, false);
  }
}
