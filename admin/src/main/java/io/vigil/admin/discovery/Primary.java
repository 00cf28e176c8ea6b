package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import java.util.BitSet;
import java.util.List;

/**
 * The node that leads a shard, or led it last. Outside a cluster it has all slots.
 *
 * @param sample null unless it answers and serves as a primary
 * @param members the latest samples of all nodes that answer, in any shard
 * @param open slots that are migrating or importing, key by key
 * @param required false for a cluster node that has no part in any slot
 */
public record Primary(
    Address address,
    Sample sample,
    List<Sample> members,
    long epoch,
    BitSet slots,
    BitSet open,
    boolean required) {}
