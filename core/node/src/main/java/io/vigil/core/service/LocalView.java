package io.vigil.core.service;

import io.vigil.core.base.Address;
import io.vigil.core.link.Peers;
import java.util.List;

/**
 * What a process tells the doctor that runs inside it for the console.
 *
 * @param group the one that a Sentinel shows; empty on a data node
 * @param info a data node's INFO, in case it cannot log in to itself
 * @param clusterNodes its view of its cluster, as CLUSTER NODES
 * @param monitored whether a Sentinel is connected to this data node
 * @param silent the peers that do not answer it
 */
public record LocalView(
    Peers peers,
    String group,
    String info,
    String clusterNodes,
    boolean monitored,
    List<Address> silent) {}
