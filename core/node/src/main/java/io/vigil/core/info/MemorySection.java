package io.vigil.core.info;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.generic.MemoryFacts;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Host;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.eviction.MemoryUse;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.InfoText;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.Sessions;

/**
 * INFO memory. {@code used_memory} is the account of the data set plus what clients and the backlog
 * hold; the heap of the virtual machine is part of the resident size only.
 */
public record MemorySection(
    Host host,
    Settings settings,
    Sessions sessions,
    Keyspace keyspace,
    MemoryUse memory,
    Eviction eviction,
    Scripting scripting) {

  void write(InfoText out) {
    MemoryFacts facts = memory.facts();
    bytes(out, "used_memory", facts.usedBytes());
    bytes(out, "used_memory_rss", facts.residentBytes());
    bytes(out, "used_memory_peak", facts.peakBytes());
    out.field("used_memory_peak_perc", Numbers.fixed(facts.peakPercent(), 2) + "%");
    out.field("used_memory_overhead", facts.overheadBytes());
    out.field("used_memory_startup", 0);
    out.field("used_memory_dataset", facts.datasetBytes());
    out.field("used_memory_dataset_perc", Numbers.fixed(facts.datasetPercent(), 2) + "%");
    out.field("allocator_allocated", facts.dataBytes());
    out.field("allocator_active", facts.committedBytes());
    out.field("allocator_resident", facts.committedBytes());
    bytes(out, "total_system_memory", host.physicalMemoryBytes());
    scripts(out);
    bytes(out, "maxmemory", settings.maxMemoryBytes.get());
    out.field("maxmemory_policy", settings.maxMemoryPolicy.get());
    out.field("allocator_frag_ratio", Numbers.fixed(facts.pageRatio(), 2));
    out.field("allocator_frag_bytes", facts.committedBytes() - facts.dataBytes());
    out.field("allocator_rss_ratio", "1.00");
    out.field("allocator_rss_bytes", 0);
    out.field("rss_overhead_ratio", Numbers.fixed(facts.processRatio(), 2));
    out.field("rss_overhead_bytes", facts.residentBytes() - facts.committedBytes());
    out.field("mem_fragmentation_ratio", Numbers.fixed(facts.residentRatio(), 2));
    out.field("mem_fragmentation_bytes", facts.residentBytes() - facts.usedBytes());
    out.field("mem_not_counted_for_evict", facts.usedBytes() - memory.countedBytes());
    out.field("mem_replication_backlog", facts.backlogBytes());
    out.field("mem_total_replication_buffers", memory.streamBytes());
    out.field("mem_clients_slaves", facts.replicaBytes());
    out.field("mem_clients_normal", facts.clientBytes());
    out.field("mem_cluster_links", facts.clusterLinkBytes());
    out.field("mem_aof_buffer", facts.fileBufferBytes());
    out.field("mem_allocator", "vigil-pages");
    out.field("active_defrag_running", keyspace.isMoving() ? 1 : 0);
    out.field("lazyfree_pending_objects", keyspace.reclaimedLater());
    out.field("lazyfreed_objects", keyspace.stats().reclaimed);
    bytes(out, "vigil_maxmemory_effective", eviction.effectiveLimitBytes());
    out.field("vigil_memory_budget", sessions.budget().totalBytes());
    out.field("vigil_memory_buffers", sessions.budget().bufferBytes());
    out.field("vigil_memory_waiting_clients", sessions.backpressure().waitingClients());
    out.field("vigil_memory_waits", sessions.counters().memoryWaits);
  }

  private void scripts(InfoText out) {
    long scriptBytes = scripting.machineBytes();
    out.field("used_memory_lua", scriptBytes);
    out.field("used_memory_vm_eval", scriptBytes);
    out.field("used_memory_lua_human", Numbers.humanBytes(scriptBytes));
    out.field("used_memory_scripts_eval", scripting.cacheBytes());
    out.field("number_of_cached_scripts", scripting.cachedScripts());
    out.field("number_of_functions", scripting.functionCount());
    out.field("number_of_libraries", scripting.libraryCount());
    out.field("used_memory_vm_functions", scripting.functionMachineBytes());
    bytes(out, "used_memory_vm_total", scriptBytes + scripting.functionMachineBytes());
    out.field("used_memory_functions", scripting.libraryBytes());
    bytes(out, "used_memory_scripts", scripting.cacheBytes() + scripting.libraryBytes());
  }

  private static void bytes(InfoText out, String name, long bytes) {
    out.field(name, bytes);
    out.field(name + "_human", Numbers.humanBytes(bytes));
  }
}
