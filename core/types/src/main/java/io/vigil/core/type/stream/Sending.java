package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.stream.StreamProducers.Message;

/**
 * IDMP and IDMPAUTO of XADD: a producer's message, which is added once however often it is sent.
 *
 * @param producer index of the word that is the producer
 * @param named true where the next word is the message's name; else its content tells which it is
 */
record Sending(int producer, boolean named) {
  static ArgumentSpec grammar() {
    return oneOf(
            "idmp",
            arg("pid", Type.STRING).token("IDMPAUTO"),
            block("idmp", arg("pid", Type.STRING), arg("iid", Type.STRING)).token("IDMP"))
        .since("8.6.0")
        .optional();
  }

  /** What the words from {@code index} on say, or null if they are about something else. */
  static Sending at(DataInvocation call, int index) {
    boolean named = call.is(index, "IDMP");
    if (!named && !call.is(index, "IDMPAUTO")) {
      return null;
    }
    Sending sending = new Sending(index + 1, named);
    return sending.lastIndex() < call.count() ? sending : null;
  }

  int lastIndex() {
    return named ? producer + 1 : producer;
  }

  void requireNames(DataInvocation call) {
    String option = named ? "IDMP" : "IDMPAUTO";
    for (int i = producer; i <= lastIndex(); i++) {
      if (call.arguments().length(i) == 0) {
        throw new CommandError(
            "ERR syntax error, "
                + option
                + " requires a non-empty "
                + (i == producer ? "producer ID" : "idempotent ID"));
      }
    }
  }

  /** The message, whose fields and values begin at {@code first}. */
  Message message(DataInvocation call, int first) {
    return named
        ? Message.named(call.arguments(), producer, producer + 1)
        : Message.ofContent(call.arguments(), producer, first);
  }

  /**
   * Answers a message that was added before; false, and nothing, for a new one. Where we must obey,
   * a new one comes with its ID, and one without has been known to the server that sends it.
   *
   * @param hasId true when the command says which ID the entry gets
   */
  static boolean isRepeated(DataInvocation call, long record, Message message, boolean hasId) {
    if (hasId) {
      return false;
    }
    StreamProducers known = record == 0 ? null : Streams.values(call).get(record).producers();
    StreamId id = known == null ? null : known.find(message, call.nowMs());
    if (id == null && !call.isReplayed()) {
      return false;
    }
    if (known != null) {
      Streams.values(call).get(record).changeProducers().countRepeated();
      call.alsoPropagate(new ValueNote(call.arguments().copy(1), known.note()).command());
    }
    if (id == null) {
      call.reply().nil();
    } else {
      Streams.reply(call, id);
    }
    return true;
  }
}
