package io.vigil.core.persist.load;

import io.vigil.core.persist.store.LibraryStore;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.script.Functions;
import io.vigil.core.script.LibraryPayload;
import io.vigil.core.script.LibrarySet;
import io.vigil.core.spec.CommandError;
import java.util.List;

/** Libraries of functions in data files and payloads. */
public final class FunctionFiles implements LibraryStore, LibraryPayload {
  private final Functions functions;
  private final Persistence persistence;

  public FunctionFiles(Functions functions, Persistence persistence) {
    this.persistence = persistence;
    this.functions = functions;
  }

  @Override
  public Loading loadBeside() {
    LibrarySet beside = functions.newSet();
    return new Loading() {
      @Override
      public void add(byte[] source) throws RdbException {
        try {
          functions.load(beside, source, false, false);
        } catch (CommandError wrong) {
          String text = "Failed creating the library: " + wrong.text();
          throw new RdbException(RdbException.Kind.CORRUPT, 0, text);
        }
      }

      @Override
      public void commit() {
        functions.replaceAll(beside);
      }
    };
  }

  @Override
  public byte[] of(List<byte[]> sources) {
    return DumpPayload.ofLibraries(sources);
  }

  @Override
  public List<byte[]> read(byte[] payload, long mostBytes) {
    if (!DumpPayload.isIntact(payload, 0, payload.length, persistence.versionCheck(), false)) {
      throw new CommandError("ERR DUMP payload version or checksum are wrong");
    }
    try {
      return DumpPayload.libraries(payload, mostBytes);
    } catch (RdbException wrong) {
      String code = wrong.kind() == RdbException.Kind.NO_ROOM ? "OOM " : "ERR ";
      throw new CommandError(code + wrong.getMessage());
    }
  }
}
