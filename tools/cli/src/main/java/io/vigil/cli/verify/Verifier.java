package io.vigil.cli.verify;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Deployment;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** {@code vigil-cli --verify}: compares every replica of a deployment with its primary. */
public final class Verifier {
  public static final int DIFFERENT = 1;
  public static final int INCOMPLETE = 2;

  private Verifier() {}

  /** Prints the report, one primary at a time, and returns the exit code. */
  public static int run(Deployment deployment, OutputStream out, Consumer<String> notes)
      throws IOException {
    List<Verdict> verdicts = new ArrayList<>();
    for (Address primary : deployment.replicas().keySet()) {
      boolean alone = deployment.replicas().get(primary).isEmpty();
      print(out, "Primary " + primary + (alone ? " has no reachable replica" : ""));
      try (Comparison comparison = new Comparison(deployment, primary, notes)) {
        for (Verdict verdict : comparison.run()) {
          verdicts.add(verdict);
          print(out, "  " + String.join("\n  ", verdict.lines()));
        }
      }
    }
    for (var node : deployment.unknown().entrySet()) {
      print(out, node.getKey() + ": not compared: " + node.getValue());
    }
    long compared = verdicts.stream().filter(Verdict::isCompared).count();
    long different = verdicts.stream().filter(Verdict::differs).count();
    long skipped = verdicts.size() - compared + deployment.unknown().size();
    print(
        out,
        (compared - different)
            + " identical, "
            + different
            + " different, "
            + skipped
            + " not compared");
    if (different > 0) {
      return DIFFERENT;
    }
    return skipped > 0 || compared == 0 ? INCOMPLETE : 0;
  }

  private static void print(OutputStream out, String line) throws IOException {
    out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
