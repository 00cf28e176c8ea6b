package io.vigil.admin.discovery;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.stream.Stream;

/**
 * One Sentinel's view of one group. Only the doctor has {@code sentinel} and {@code quorumCheck},
 * the reply to SENTINEL CKQUORUM.
 */
public record Watch(
    Member sentinel,
    InfoFields primary,
    List<InfoFields> replicas,
    List<InfoFields> peers,
    String quorumCheck) {
  private static final NodeClient<Member, RuntimeException> CLIENT =
      (node, words) ->
          node.noteError("SENTINEL " + words[1], node.call(RedisConnection.rawWords(words)));

  static Watch read(Member sentinel, Reply primary) {
    // The name is the first field, and need not be UTF-8.
    String name =
        primary.elements().size() > 1 && primary.elements().get(1) instanceof Reply.Bulk bulk
            ? bulk.text()
            : "";
    Reply verdict = sentinel.call(RedisConnection.rawWords("SENTINEL", "CKQUORUM", name));
    String text = String.valueOf(verdict.utf8());
    if (!verdict.isError("NOQUORUM", "NOGOODSLAVE")) {
      sentinel.noteError("SENTINEL CKQUORUM", verdict);
    }
    return new Watch(
        sentinel,
        Replies.fields(primary),
        CLIENT.instances(sentinel, "REPLICAS", name),
        CLIENT.instances(sentinel, "SENTINELS", name),
        text);
  }

  public static boolean isDown(InfoFields instance) {
    return instance.text("flags").contains("s_down");
  }

  public String name() {
    return primary.text("name");
  }

  public List<InfoFields> dataNodes() {
    return Stream.concat(Stream.of(primary), replicas.stream()).toList();
  }

  public boolean cannotSave() {
    return Phrase.SENTINEL_CANNOT_SAVE.isIn(quorumCheck);
  }
}
