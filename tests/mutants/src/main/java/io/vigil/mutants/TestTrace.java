package io.vigil.mutants;

import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What the probes recorded while one test passed. */
final class TestTrace {
  final String testClass;

  /** JUnit's unique id. */
  final String id;

  final long cpuMs;
  private final long[] sites;

  TestTrace(String testClass, String id, long cpuMs, long[] sites) {
    this.testClass = testClass;
    this.id = id;
    this.cpuMs = cpuMs;
    this.sites = sites;
  }

  /** The outcomes that the test had at a site, or 0 if it did not get there. */
  int outcomesAt(long site) {
    int next = -Arrays.binarySearch(sites, site) - 1;
    boolean found = next < sites.length && (sites[next] & ~Probes.ANY) == site;
    return found ? (int) sites[next] & Probes.ANY : 0;
  }

  /** The class and method. */
  String name() {
    return testClass.substring(testClass.lastIndexOf('.') + 1)
        + id.replaceFirst(".*?:(\\w+)\\(.*", ".$1");
  }

  void writeTo(DataOutput out) throws IOException {
    out.writeUTF(id);
    out.writeLong(cpuMs);
    out.writeInt(sites.length);
    for (long site : sites) {
      out.writeLong(site);
    }
  }

  static List<TestTrace> readAll(String testClass, Path file) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
    List<TestTrace> traces = new ArrayList<>();
    while (in.available() > 0) {
      traces.add(read(testClass, in));
    }
    return traces;
  }

  private static TestTrace read(String testClass, DataInput in) throws IOException {
    TestTrace trace = new TestTrace(testClass, in.readUTF(), in.readLong(), new long[in.readInt()]);
    byte[] bytes = new byte[trace.sites.length * Long.BYTES];
    in.readFully(bytes);
    ByteBuffer.wrap(bytes).asLongBuffer().get(trace.sites);
    return trace;
  }
}
