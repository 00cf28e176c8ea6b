package io.vigil.core.env;

import java.util.HashMap;
import java.util.Map;

/**
 * The process and machine a node lives in, as far as it shows in INFO and limits. Several nodes may
 * share one.
 */
public interface Host {
  /**
   * True where the process is there for nodes alone: settings of the whole of it may be changed for
   * their sake.
   */
  default boolean ownsProcess() {
    return false;
  }

  /** Process id. */
  long processId();

  /** Whether a process other than this one is running under {@code id}. */
  default boolean isOtherProcess(long id) {
    return false;
  }

  /** Changes whenever written files may have lost what was not fsynced; empty if unknown. */
  default String bootId() {
    return "";
  }

  /** Bytes the data set may take in this process: the hard limit of the account. */
  long dataLimitBytes();

  /** The part of {@link #dataLimitBytes} that a proxy uses while no request or reply is large. */
  default long usualDataLimitBytes() {
    return dataLimitBytes();
  }

  /** A proxy is back within its {@link #usualDataLimitBytes}. */
  default void returnMemory() {}

  /** A map that the core changes, and that the threads of a host application may read. */
  default <K, V> Map<K, V> newSharedMap() {
    return new HashMap<>();
  }

  /** A counter that those threads may increment. */
  default Counter newSharedCounter() {
    return new Counter();
  }

  /**
   * Tells, once a second, how many bytes the node holds in data and buffers: a process that keeps
   * much more than that may return some.
   */
  default void holds(long bytes) {}

  /**
   * A new array of zeros for the data set. Its first touch may take milliseconds, so a host may
   * have made it beforehand, beside the core.
   */
  default byte[] newArray(int bytes) {
    return new byte[bytes];
  }

  /**
   * True where the data set's memory is to check itself, at some cost: freed blocks are poisoned
   * and kept aside for a while, and misuse stops the node.
   */
  default boolean checksMemory() {
    return false;
  }

  /** The fastest distance kernels that this process has. Asking for them loads nothing costly. */
  default Kernels kernels() {
    return Kernels.SCALAR;
  }

  /** Physical memory of the machine or its control group, in bytes. */
  long physicalMemoryBytes();

  /** Resident bytes of the process; 0 when unknown. */
  long residentBytes();

  /** Files a server has open beside those of its clients, at most: as in Redis. */
  int FILES_BESIDE_CLIENTS = 32;

  /** How many files, sockets among them, the process may have open. */
  default long openFilesLimit() {
    return Long.MAX_VALUE;
  }

  /** Processor time used so far: user, then system, in microseconds. */
  long[] processorMicros();

  /** Processor time used so far, and that of {@link #stall}, which stands for a slow command. */
  default long workMicros() {
    long[] micros = processorMicros();
    return micros[0] + micros[1];
  }

  /** Operating system name, release and machine, as uname prints them. */
  String operatingSystem();

  /** The working directory against which relative paths are resolved. */
  String workingDirectory();

  /**
   * Changes the working directory.
   *
   * @throws java.io.IOException when it is not a directory that can be entered; the message is the
   *     system's reason
   */
  void changeDirectory(String path) throws java.io.IOException;

  /**
   * Keeps the core from running for {@code micros} microseconds of real time: a lever of DEBUG. A
   * simulated host has no time of its own to spend.
   */
  default void stall(long micros) {}

  /**
   * How gladly the system ends this process when memory runs out, as an adjustment from -1000 to
   * 1000.
   *
   * @throws java.io.IOException where the system has no such thing
   */
  default int outOfMemoryScore() throws java.io.IOException {
    throw new java.io.IOException("this host has no out-of-memory score");
  }

  /**
   * Changes {@link #outOfMemoryScore}.
   *
   * @throws java.io.IOException when that is not allowed; the message is the system's reason
   */
  default void setOutOfMemoryScore(int score) throws java.io.IOException {
    throw new java.io.IOException("this host has no out-of-memory score");
  }

  /** Ends the process, or the instance where it is embedded, with {@code status}. */
  void exit(int status);
}
