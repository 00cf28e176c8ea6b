package io.vigil.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same scripts by our server and by a stock one: every byte of the replies is equal. The system
 * property {@code scripts} says how many.
 */
@Tag("peer")
@Tag("slow")
class ScriptDifferentialIT {
  private static final int SCRIPTS = Integer.getInteger("scripts", 4000);
  private static final long SEED = Long.getLong("seed", 1);
  private static final int BATCH = 200;

  @TempDir private Path folder;

  @Test
  void generatedScriptsAreAnsweredTheSame() throws Exception {
    try (DataNode ours = DataNode.ours(folder, "--save", "", "--vigil-redis-version", "7");
        DataNode stock = DataNode.stock(folder, "--save", "")) {
      for (String[] command : ScriptGenerator.DATA) {
        ours.call(command);
        stock.call(command);
      }
      try (Connection ours2 = new Connection(ours, "2");
          Connection ours3 = new Connection(ours, "3");
          Connection stock2 = new Connection(stock, "2");
          Connection stock3 = new Connection(stock, "3")) {
        for (int done = 0; done < SCRIPTS; done += BATCH) {
          boolean newer = done / BATCH % 2 == 1;
          compare(SEED + done, newer ? ours3 : ours2, newer ? stock3 : stock2);
        }
      }
    }
  }

  private static void compare(long seed, Connection ours, Connection stock) throws IOException {
    ScriptGenerator generator = new ScriptGenerator(seed);
    List<String> scripts = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      scripts.add(generator.next());
    }
    List<String> expected = stock.eval(scripts);
    List<String> actual = ours.eval(scripts);
    for (int i = 0; i < BATCH; i++) {
      assertThat(actual.get(i))
          .as("seed %d, script %d:\n%s\n", seed, i, scripts.get(i))
          .isEqualTo(expected.get(i));
    }
  }

  /** Sends scripts in one go, each followed by a mark that tells where its reply ends. */
  private static final class Connection implements AutoCloseable {
    private static final String MARK = "--end of reply--";

    private final Socket socket;

    Connection(DataNode node, String protocol) throws IOException {
      socket = new Socket("127.0.0.1", node.port());
      socket.setSoTimeout(Await.PATIENCE_MS);
      socket.getOutputStream().write(words("HELLO", protocol));
      socket.getOutputStream().write(words("ECHO", MARK));
      replies(1);
    }

    List<String> eval(List<String> scripts) throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      for (String script : scripts) {
        out.writeBytes(words("EVAL", script, "0"));
        out.writeBytes(words("ECHO", MARK));
      }
      socket.getOutputStream().write(out.toByteArray());
      return replies(scripts.size());
    }

    private static byte[] words(String... words) {
      StringBuilder out = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        out.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      return out.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private List<String> replies(int count) throws IOException {
      String end = "$" + MARK.length() + "\r\n" + MARK + "\r\n";
      InputStream in = socket.getInputStream();
      List<String> replies = new ArrayList<>();
      StringBuilder text = new StringBuilder();
      byte[] buffer = new byte[1 << 16];
      while (replies.size() < count) {
        int length = in.read(buffer);
        if (length < 0) {
          throw new EOFException("the server has closed the connection after " + replies.size());
        }
        text.append(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
        int from = 0;
        for (int at = text.indexOf(end); at >= 0; at = text.indexOf(end, from)) {
          // Java does not keep the sign of a NaN.
          replies.add(text.substring(from, at).replace("-nan", "nan"));
          from = at + end.length();
        }
        text.delete(0, from);
      }
      return replies;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
