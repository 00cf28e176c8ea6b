import io.vigil.embed.VigilProxy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.util.List;

/** For embedded_proxy.py: PORT NODE... For each line of input, it prints the proxy's live heap. */
public final class EmbeddedProxy {
  public static void main(String[] arguments) throws IOException {
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
    long before = liveBytes();
    List<String> nodes = List.of(arguments).subList(1, arguments.length);
    try (var _ = VigilProxy.builder(nodes).port(Integer.parseInt(arguments[0])).start()) {
      while (requests.readLine() != null) {
        System.out.println(liveBytes() - before);
      }
    }
  }

  private static long liveBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
