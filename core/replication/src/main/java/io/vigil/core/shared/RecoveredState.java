package io.vigil.core.shared;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.RecoverableState;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Log;
import io.vigil.core.persist.store.LibraryStore;
import io.vigil.core.rdb.RdbException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The entries and function libraries as a recovery passes them from node to node. */
record RecoveredState(SharedState state, SharedState.Data data, Log log)
    implements RecoverableState {
  private static final String LIBRARY = "library ";

  @Override
  public boolean isComplete() {
    return state.entries.isComplete();
  }

  @Override
  public List<String> export() {
    List<String> content = new ArrayList<>();
    state.entries.records().forEach(record -> content.add(record.text()));
    List<String> libraries = new ArrayList<>();
    data.libraries()
        .get()
        .forEach(
            "", (name, source) -> libraries.add(new String(source, StandardCharsets.ISO_8859_1)));
    libraries.stream().sorted().forEach(source -> content.add(LIBRARY + source));
    return content;
  }

  @Override
  public void publish(List<String> content) {
    data.propagation().beginUnit();
    replaceLibraries(
        content.stream()
            .filter(each -> each.startsWith(LIBRARY))
            .map(each -> each.substring(LIBRARY.length()))
            .toList());
    state.write(content.stream().map(SharedRecord::parse).filter(Objects::nonNull).toList());
    data.propagation().endUnit();
    state.match();
  }

  private void replaceLibraries(List<String> sources) {
    LibraryStore.Loading loading = data.libraryStore().loadBeside();
    try {
      for (String source : sources) {
        loading.add(source.getBytes(StandardCharsets.ISO_8859_1));
      }
    } catch (RdbException e) {
      log.warning("Keeping this node's functions, since the later ones fail: " + e.getMessage());
      return;
    }
    loading.commit();
    data.propagation().also(0, Arguments.of("FUNCTION", "FLUSH"));
    sources.forEach(each -> data.propagation().also(0, Arguments.of("FUNCTION", "LOAD", each)));
  }

  @Override
  public void pin(boolean pinned) {
    state.pin(pinned);
  }
}
