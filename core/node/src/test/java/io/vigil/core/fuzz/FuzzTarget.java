package io.vigil.core.fuzz;

import java.util.List;

/** A parser under test. Targets use in-memory environments only: no sockets and no files. */
public interface FuzzTarget {
  /** Inputs for the fuzzer to start from. */
  List<byte[]> seeds();

  /** Processes one input. Rejecting it cleanly is a pass; anything thrown is a finding. */
  void run(byte[] input);
}
