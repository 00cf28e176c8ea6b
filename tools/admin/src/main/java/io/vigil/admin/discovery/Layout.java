package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Derives the members and primaries of a deployment from the samples of the nodes that answer. */
interface Layout {
  /** Empty while unknown. */
  List<Primary> primaries(List<Sample> samples, long nowMs) throws IOException;

  /** The addresses to poll. */
  Set<Address> members();
}
