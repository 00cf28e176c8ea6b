package io.vigil.core.consensus;

import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyWriter;
import java.util.List;

/**
 * The short heartbeat of a steady group: the sender's last {@link Status} still holds, except that
 * its log may have grown. See {@link SteadyState}.
 */
public record Renewal(long offset, LogPosition acknowledged) {
  /** Takes the place of the status in a request. */
  static final String REQUEST = "RENEW";

  private static final int FIELDS = 3;

  /** Null for any other reply. Fields that a later version appends are ignored. */
  static Renewal parse(Reply reply) {
    List<Reply> fields = reply instanceof Reply.Array array ? array.elements() : List.of();
    return fields.size() >= FIELDS
            && fields.get(0) instanceof Reply.Int offset
            && fields.get(1) instanceof Reply.Int epoch
            && fields.get(2) instanceof Reply.Int acknowledged
        ? new Renewal(offset.value(), new LogPosition(epoch.value(), acknowledged.value()))
        : null;
  }

  void writeTo(ReplyWriter out) {
    out.array(FIELDS);
    out.integer(offset);
    out.integer(acknowledged.epoch());
    out.integer(acknowledged.offset());
  }
}
