package io.vigil.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherFactory;

/** The JVM that runs the tests. It answers each line from {@link Worker} with a reply. */
public final class WorkerMain {
  private static Instrumentation instrumentation;

  private WorkerMain() {}

  public static void premain(String unused, Instrumentation agent) {
    instrumentation = agent;
  }

  public static void main(String[] unused) throws Exception {
    // A mutant may loop forever, and must not outlive an interrupted run.
    var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
    PrintStream replies = System.out;
    System.setOut(System.err);
    Launcher junit = LauncherFactory.openSession().getLauncher();
    var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      String[] fields = line.split("\t", -1);
      Results results = new Results(fields[1]);
      switch (fields[0]) {
        case "probe" -> probe(Pattern.compile(fields[1]));
        case "trace" -> {
          var tests = request().selectors(selectClass(fields[1]));
          junit.execute(tests.filters(TagFilter.excludeTags(fields[2])).build(), results);
          results.save(Path.of(fields[3]));
        }
        case "define" ->
            instrumentation.redefineClasses(
                new ClassDefinition(
                    Class.forName(fields[1]), Base64.getDecoder().decode(fields[2])));
        case "run" ->
            junit.execute(request().selectors(selectUniqueId(fields[2])).build(), results);
        default -> throw new IllegalArgumentException(line);
      }
      replies.println(results.failed ? Worker.Reply.FAILED : Worker.Reply.PASSED);
    }
    System.exit(0);
  }

  private static void probe(Pattern classes) {
    instrumentation.addTransformer(
        new ClassFileTransformer() {
          @Override
          public byte[] transform(
              ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] file) {
            boolean chosen =
                name.startsWith("io/vigil/")
                    && classes.matcher(name.replaceFirst("\\$.*", "")).matches();
            return chosen ? Probes.insertInto(file) : null;
          }
        });
  }

  private static final class Results implements TestExecutionListener {
    private final String testClass;
    private final List<TestTrace> traces = new ArrayList<>();
    private long startMs = cpuMs();
    private boolean failed;

    Results(String testClass) {
      this.testClass = testClass;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getStatus() == TestExecutionResult.Status.FAILED) {
        failed = true;
        System.err.printf("%s: %.500s%n", test.getUniqueId(), result.getThrowable().orElse(null));
      } else if (test.isTest()) {
        traces.add(new TestTrace(testClass, test.getUniqueId(), cpuMs() - startMs, Probes.drain()));
      }
      startMs = cpuMs();
    }

    void save(Path file) throws IOException {
      var bytes = new ByteArrayOutputStream();
      for (TestTrace trace : traces) {
        trace.writeTo(new DataOutputStream(bytes));
      }
      Files.write(file, bytes.toByteArray());
    }

    private static long cpuMs() {
      return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
    }
  }
}
