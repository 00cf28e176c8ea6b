package io.vigil.core.type.json;

import io.vigil.core.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;

/** Collects the text of a reply in pieces, so that a long one needs no long array. */
final class TextBuffer extends Buffer {
  private static final int LONGEST_PIECE = 64 * 1024;

  private record Piece(byte[] array, int size) {}

  private List<Piece> pieces;
  private long piecesBytes;
  private int uses = 1;

  TextBuffer(Budget budget) {
    super(budget, 64);
  }

  @Override
  void grow(int bytes) {
    int capacity = Math.max(bytes, (int) Math.min(LONGEST_PIECE, 4L * array.length));
    budget.spend(size / Budget.BYTES_PER_STEP);
    budget.reserve(capacity);
    if (pieces == null) {
      pieces = new ArrayList<>();
    }
    pieces.add(new Piece(array, size));
    piecesBytes += size;
    array = new byte[capacity];
    size = 0;
  }

  /** Allows one more {@link #writeTo}, if there is memory for it in the reply. */
  void addUse() {
    budget.reserve(piecesBytes + size);
    uses++;
  }

  /** Writes the text as a bulk string. The last use frees it. */
  void writeTo(ReplyWriter reply) {
    uses--;
    if (pieces == null) {
      reply.bulk(array, 0, size);
      return;
    }
    reply.bulkHeader(piecesBytes + size);
    for (int i = 0; i < pieces.size(); i++) {
      Piece piece = pieces.get(i);
      reply.raw(piece.array, 0, piece.size);
      if (uses == 0) {
        pieces.set(i, null);
        budget.release(piece.array.length);
      }
    }
    reply.raw(array, 0, size);
    reply.crlf();
  }
}
