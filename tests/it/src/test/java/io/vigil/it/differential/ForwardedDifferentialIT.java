package io.vigil.it.differential;

import io.vigil.it.GroupProcesses;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** The same comparison, with every client connected to a replica of a group. */
@Tag("slow")
@Tag("peer")
class ForwardedDifferentialIT extends DifferentialIT {
  @Override
  int defaultCalls() {
    return 6_000;
  }

  @Override
  Subject ours() throws IOException {
    // DEBUG DIGEST reads the replica's copy. In a group of two it has every acknowledged write.
    GroupProcesses group = new GroupProcesses(folder, 2).withoutPassword().with(OPTIONS);
    group.with("--enable-debug-command", "yes", "--vigil-redis-version", "7");
    int replica = group.neverElectLast();
    group.start();
    return new Subject(replica, group::close);
  }
}
