package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.ReplyReader;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.resp.UpcomingKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Requests and replies parse to the same result however the network splits them. */
final class RespTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    List<String> streams =
        List.of(
            TestClient.encode("SET", "key", "value") + TestClient.encode("GET", "key").repeat(20),
            TestClient.encode("SET", "key", "v".repeat(40_000)) + "PING\r\n",
            "set k \"a\\x41\\n\" 'b \\' c'\n\r\n*0\r\n*-1\r\nping\r\n",
            "*2147483647\r\n$536870912\r\nabc",
            "+OK\r\n-ERR no\r\n:-12\r\n$-1\r\n_\r\n#t\r\n,1.5e300\r\n,nan\r\n(123\r\n",
            "%1\r\n+a\r\n~1\r\n=7\r\ntxt:abc\r\n|1\r\n+a\r\n:1\r\n>1\r\n!3\r\nERR\r\n",
            "*1\r\n".repeat(ReplyReader.MAX_DEPTH) + ":1\r\n");
    List<byte[]> seeds = new ArrayList<>();
    for (String stream : streams) {
      for (char mode : new char[] {0, 29, 254}) {
        seeds.add((mode + stream).getBytes(ISO_8859_1));
      }
    }
    return seeds;
  }

  /** The first byte selects the kind of client and the size of a read. */
  @Override
  public void run(byte[] input) {
    if (input.length < 2) {
      return;
    }
    int readBytes = 1 + (input[0] >> 2 & 63) + input.length / 256;
    assertThat(requests(input, readBytes)).isEqualTo(requests(input, input.length));
    assertThat(replies(input, readBytes)).isEqualTo(replies(input, input.length));
  }

  private static List<String> requests(byte[] input, int readBytes) {
    RequestParser parser = new RequestParser();
    parser.unauthenticated((input[0] & 3) == 1);
    parser.fromPrimary((input[0] & 3) == 2);
    List<String> seen = new ArrayList<>();
    Arguments arguments = new Arguments();
    RequestIndex index = new RequestIndex();
    UpcomingKeys keys = new UpcomingKeys();
    for (int at = 1; at < input.length; at += readBytes) {
      byte[] read = Arrays.copyOfRange(input, at, Math.min(input.length, at + readBytes));
      parser.feed(read, 0, read.length);
      RequestParser.Outcome outcome;
      while ((outcome = parser.next(arguments, index)) == RequestParser.Outcome.COMMAND) {
        seen.add("*" + arguments.count());
        for (int i = 0; i < arguments.count(); i++) {
          seen.add(arguments.text(i));
        }
        index.upcoming(keys);
      }
      if (outcome == RequestParser.Outcome.ERROR) {
        seen.add(parser.error().reply());
        break;
      }
      index.clear();
      parser.retain();
      Arrays.fill(read, (byte) '!'); // The transport reuses its buffer.
    }
    return seen;
  }

  private static List<String> replies(byte[] input, int readBytes) {
    ReplyReader reader = new ReplyReader();
    List<String> seen = new ArrayList<>();
    try {
      for (int at = 1; at < input.length; at += readBytes) {
        int length = Math.min(readBytes, input.length - at);
        reader.read(input, at, length, reply -> seen.add(reply.getClass().getName()));
      }
    } catch (ReplyReader.MalformedReply malformed) {
      seen.add(malformed.getMessage());
    }
    return seen;
  }
}
