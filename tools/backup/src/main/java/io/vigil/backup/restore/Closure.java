package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.ImportState;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * Keeps clients away from a target until its data are whole. The {@link ImportState} precedes the
 * restore's writes in each shard's stream, so it outlasts this process, a failover and a restart.
 */
final class Closure {
  private static final String TAKEN_OVER =
      "another restore has taken over, or somebody has opened the target";

  private final Router router;
  private List<String> closedRunIds = List.of();
  private ImportState own;
  private boolean mayBeOpen;

  Closure(Router router) {
    this.router = router;
  }

  /** Null unless the primary was closed at the last discovery. */
  private static ImportState closedBy(Primary primary) {
    ImportState state = ImportState.parse(primary.sample().info().text(ImportState.FIELD));
    return state != null && state.isClosed() ? state : null;
  }

  /** True if another restore is running, or was interrupted. */
  boolean isUnfinished() {
    return router.primaries().stream()
        .map(Closure::closedBy)
        .anyMatch(each -> each != null && each.isRestore());
  }

  /** Why the target cannot be closed, or null. Changes nothing, and lets the other checks in. */
  String obstacle() throws IOException {
    for (Primary primary : router.primaries()) {
      ImportState state = closedBy(primary);
      if (state != null && !state.isRestore()) {
        throw new Router.Failure(
            "the target has an unfinished import. End it with vigil import --abort");
      }
    }
    for (Sample node : router.primaries().getFirst().members()) {
      if (!node.info().has(ImportState.FIELD)) {
        return node.address() + " does not run Vigil";
      }
    }
    for (Primary primary : router.primaries()) {
      for (String probe :
          List.of("IMPORT-RUN ? ?", "CLIENT SETNAME probe", "CLIENT IMPORT-SOURCE OFF")) {
        Reply reply = router.alone(primary.address(), List.of(words(probe.split(" ")))).getFirst();
        if (Router.isDenial(reply)) {
          return primary.address() + " replies " + ((Reply.Failure) reply).text();
        }
      }
    }
    router.admitAs(Closure::closedBy);
    return null;
  }

  /** Closes every shard under a new id, which also locks out all earlier attempts. */
  void close() throws IOException {
    if (router.primaries().stream().anyMatch(this::wasTakenOver)) {
      throw new Router.Failure(TAKEN_OVER);
    }
    closedRunIds = List.of();
    own = ImportState.ofRestore(UUID.randomUUID().toString());
    router.admitAs(primary -> null);
    router.retry(
        () -> {
          for (Primary primary : router.primaries()) {
            change(primary, info(primary).text(ImportState.FIELD), own);
          }
        });
    router.retry(() -> requireEverywhere(own));
    closedRunIds = router.primaries().stream().map(each -> each.sample().runId()).toList();
    router.admitAs(primary -> own);
  }

  /** A process that was closed under this id has not lost that by itself. */
  private boolean wasTakenOver(Primary primary) {
    return closedRunIds.contains(primary.sample().runId()) && !has(primary.sample().info(), own);
  }

  /** Opens every shard, unless one may lack a write that its primary in {@code before} took. */
  void open(List<Primary> before) throws IOException {
    router.admitAs(primary -> null);
    List<String> written = before.stream().map(each -> incarnation(each.sample())).toList();
    router.retry(
        () -> {
          // These connections also carry the change, so no restart can come in between.
          for (Primary primary : router.primaries()) {
            InfoFields info = info(primary);
            if (!written.contains(incarnation(() -> info))) {
              throw new Router.Failure("a primary was replaced, which can lose writes");
            }
            if (!has(info, own) && !(mayBeOpen && has(info, null))) {
              throw new Router.Failure(TAKEN_OVER);
            }
          }
          mayBeOpen = true;
          for (Primary primary : router.primaries()) {
            // What INFO shows may not have committed yet, so an open shard is told again.
            change(primary, ImportState.text(has(info(primary), null) ? null : own), null);
          }
          requireEverywhere(null);
        });
  }

  /** True once clients may have written to the restored data. */
  boolean mayBeOpen() {
    return mayBeOpen;
  }

  /** Changes whenever a shard may have lost acknowledged writes. */
  static String incarnation(NodeView primary) {
    return primary.isStrong()
        ? primary.groupId() + ":" + primary.lossEpoch()
        : primary.runId() + primary.history();
  }

  /** With {@code vigil-shards}, the other shards copy the state of the first group. */
  private void change(Primary primary, String expected, ImportState next) throws IOException {
    if (!primary.sample().info().is("vigil_shard_is_first", "0")) {
      Connector.checked(
          router.call(primary.address(), words("IMPORT-RUN", expected, ImportState.text(next))));
    }
  }

  private void requireEverywhere(ImportState state) throws IOException {
    for (Primary primary : router.primaries()) {
      if (!has(info(primary), state)) {
        throw new IOException(primary.address() + " has not received the state of the restore");
      }
    }
  }

  private static boolean has(InfoFields info, ImportState state) {
    return info.is(ImportState.FIELD, ImportState.text(state));
  }

  private InfoFields info(Primary primary) throws IOException {
    return router.info(primary.address(), "default");
  }
}
