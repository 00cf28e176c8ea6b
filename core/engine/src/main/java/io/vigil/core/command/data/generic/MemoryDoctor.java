package io.vigil.core.command.data.generic;

import java.util.ArrayList;
import java.util.List;

/** MEMORY DOCTOR: what is odd about the memory of a server, in words. */
final class MemoryDoctor {
  private static final long TOO_LITTLE_BYTES = 5L << 20;
  private static final long NOTEWORTHY_BYTES = 10L << 20;
  private static final long MUCH_FOR_A_CLIENT_BYTES = 200 * 1024;
  private static final long MUCH_FOR_A_REPLICA_BYTES = 10L << 20;

  private MemoryDoctor() {}

  static String report(MemoryFacts facts) {
    if (facts.usedBytes() < TOO_LITTLE_BYTES) {
      return "This instance uses less than 5 MB: too little to analyze.\n";
    }
    List<String> findings = findings(facts);
    if (findings.isEmpty()) {
      return "No memory problems were found.\n";
    }
    StringBuilder text = new StringBuilder("Possible memory problems:\n\n");
    for (String finding : findings) {
      text.append(" * ").append(finding).append("\n\n");
    }
    return text.toString();
  }

  private static List<String> findings(MemoryFacts facts) {
    List<String> findings = new ArrayList<>();
    if (facts.peakBytes() > facts.usedBytes() + facts.usedBytes() / 2) {
      findings.add(
          "Peak memory: peak usage is over 150% of current usage. Empty pages have been"
              + " released to the JVM, which shrinks its heap when idle.");
    }
    if (facts.pageRatio() > 1.1 && unusedPageBytes(facts) > NOTEWORTHY_BYTES) {
      findings.add(
          "Fragmentation: data pages take over 1.1 times the memory in use."
              + " Defragmentation is automatic; run MEMORY PURGE to start it now, or enable"
              + " activedefrag with a lower active-defrag-threshold-lower.");
    }
    if (facts.processRatio() > 2 && facts.residentBytes() > facts.committedBytes() + (256L << 20)) {
      findings.add(
          "Process: RSS is over twice the size of the data pages. Part of that is the"
              + " JVM; check client buffers and peak memory for the rest.");
    }
    if (facts.replicas() > 0
        && facts.replicaBytes() / facts.replicas() > MUCH_FOR_A_REPLICA_BYTES) {
      findings.add(
          "Replicas: output buffers average over 10 MB. Use INFO replication and CLIENT"
              + " LIST TYPE replica to find the lagging replica.");
    }
    if (facts.clients() > 0 && facts.clientBytes() / facts.clients() > MUCH_FOR_A_CLIENT_BYTES) {
      findings.add(
          "Clients: buffers average over 200 KB, typically because of slow subscribers"
              + " or large pipelines. Find them with CLIENT LIST; limit them with"
              + " maxmemory-clients and client-output-buffer-limit.");
    }
    return findings;
  }

  private static long unusedPageBytes(MemoryFacts facts) {
    return facts.committedBytes() - facts.dataBytes();
  }
}
