package io.vigil.core.command.data.generic;

import java.util.List;

/**
 * What a server holds in memory at one moment, in bytes: for INFO memory and MEMORY.
 *
 * @param usedBytes all in use: data, clients, replication
 * @param peakBytes the most that ever was in use
 * @param backlogBytes history for replicas that come back
 * @param replicaBytes what replicas hold and wait for
 * @param clientBytes what other clients hold
 * @param clusterLinkBytes what links to and from other nodes of a cluster hold
 * @param fileBufferBytes what waits to be written to the append-only file
 * @param scriptBytes cached scripts
 * @param libraryBytes libraries of functions
 * @param tables the tables of databases that are not empty
 * @param keys of all databases
 * @param dataBytes blocks of the data set, tables included
 * @param committedBytes pages of the data set
 * @param residentBytes the process as the system sees it
 * @param replicas how many replicas there are
 * @param clients how many other clients
 */
public record MemoryFacts(
    long usedBytes,
    long peakBytes,
    long backlogBytes,
    long replicaBytes,
    long clientBytes,
    long clusterLinkBytes,
    long fileBufferBytes,
    long scriptBytes,
    long libraryBytes,
    List<TableBytes> tables,
    long keys,
    long dataBytes,
    long committedBytes,
    long residentBytes,
    int replicas,
    int clients) {

  /** What the table of one database takes. */
  public record TableBytes(int database, long bytes) {}

  /** All that is no key and no value. */
  public long overheadBytes() {
    long tableBytes = tables.stream().mapToLong(TableBytes::bytes).sum();
    return backlogBytes
        + replicaBytes
        + clientBytes
        + clusterLinkBytes
        + fileBufferBytes
        + scriptBytes
        + libraryBytes
        + tableBytes;
  }

  /** Keys and values. */
  public long datasetBytes() {
    return usedBytes - overheadBytes();
  }

  public double datasetPercent() {
    return percent(datasetBytes(), usedBytes);
  }

  public double peakPercent() {
    return percent(usedBytes, peakBytes);
  }

  /** Pages held for each byte of blocks in use. */
  public double pageRatio() {
    return ratio(committedBytes, dataBytes);
  }

  /** Bytes of the process for each byte of pages. */
  public double processRatio() {
    return ratio(residentBytes, committedBytes);
  }

  /** Bytes of the process for each byte in use. */
  public double residentRatio() {
    return ratio(residentBytes, usedBytes);
  }

  private static double percent(long part, long whole) {
    return whole == 0 ? 0 : 100.0 * part / whole;
  }

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }
}
