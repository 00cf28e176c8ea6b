package io.vigil.it.consistency;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The samples of one process's {@link Resource}s, on Linux. */
final class Usage {
  private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

  final String name;
  final Map<Resource, List<Long>> samples = new EnumMap<>(Resource.class);
  private final Member member;
  private final List<Long> logSizes =
      new ArrayList<>(Collections.nCopies(Resource.SAMPLES_PER_ROUND, 0L));

  Usage(Member member) {
    this.member = member;
    this.name = member.directory.getFileName().toString();
  }

  /** Takes a sample and describes it. The class histogram is saved, to show what has leaked. */
  String sample(SoakDeployment deployment, Path histogramFile) throws IOException {
    long pid = member.process().pid();
    Path proc = Path.of("/proc", Long.toString(pid));
    // These two come before the collection, which would clean up after the process.
    String status = Files.readString(proc.resolve("status"));
    long descriptors;
    try (Stream<Path> open = Files.list(proc.resolve("fd"))) {
      descriptors = open.count();
    }
    String histogram =
        deployment.run(
            JCMD, "-J-Dsun.tools.attach.attachTimeout=120000 " + pid + " GC.class_histogram");
    Files.writeString(histogramFile, histogram);
    logSizes.add(Files.size(member.log()));
    StringJoiner line = new StringJoiner(", ", "  %-8s ".formatted(name), "");
    for (Resource resource : Resource.values()) {
      long value =
          switch (resource) {
            case HEAP -> liveBytes(histogram) / 1024;
            case RESIDENT -> numbers("VmRSS:\\s+(\\d+)", status).findFirst().orElseThrow();
            case DESCRIPTORS -> descriptors;
            case THREADS -> numbers("Threads:\\s+(\\d+)", status).findFirst().orElseThrow();
            case DISK -> dataBytes(member.directory.toFile()) / 1024;
            case LOG -> (logSizes.getLast() - logSizes.removeFirst()) / 1024;
          };
      samples.computeIfAbsent(resource, _ -> new ArrayList<>()).add(value);
      line.add(resource.label + " " + value);
    }
    return line.toString();
  }

  /** Fillers are dead space that the collector did not bother to compact. */
  private static long liveBytes(String histogram) {
    return numbers("Total +\\d+ +(\\d+)", histogram).findFirst().orElseThrow()
        - numbers(" (\\d+) +(?:\\[L)?jdk.internal.vm.Filler", histogram).sum();
  }

  private static LongStream numbers(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)));
  }

  /** Unlike Files.walk, this tolerates files that vanish meanwhile. */
  private long dataBytes(File file) {
    File[] children = file.listFiles();
    if (children != null) {
      return Stream.of(children).mapToLong(this::dataBytes).sum();
    }
    return file.toPath().equals(member.log()) ? 0 : file.length();
  }
}
