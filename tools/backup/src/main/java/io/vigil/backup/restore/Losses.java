package io.vigil.backup.restore;

import io.vigil.admin.tool.Options;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Refuses what a restore or import would lose, unless {@code --allow} names its kind. */
public final class Losses {
  /** What can be allowed. */
  public enum Kind {
    MISSING_SHARDS,
    OMISSIONS,
    EVICTION,
    OPEN_TARGET;

    String option() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Set<Kind> allowed;
  private final Consumer<String> warnings;
  private final Set<String> reported = new HashSet<>();

  /** {@code warnings} gets each allowed loss once. */
  public Losses(Set<Kind> allowed, Consumer<String> warnings) {
    this.allowed = allowed;
    this.warnings = warnings;
  }

  /** Reads {@code --allow}, which may name any of {@code choices}. */
  public static Set<Kind> allowedBy(Options options, Kind... choices) {
    Set<Kind> allowed = EnumSet.noneOf(Kind.class);
    List<Kind> kinds = List.of(choices);
    for (String list : options.all("--allow")) {
      for (String name : list.split(",", -1)) {
        Optional<Kind> kind = kinds.stream().filter(each -> each.option().equals(name)).findAny();
        Options.require(
            kind.isPresent(),
            "--allow takes "
                + kinds.stream().map(Kind::option).collect(Collectors.joining(", "))
                + ", separated by commas");
        allowed.add(kind.orElseThrow());
      }
    }
    return allowed;
  }

  public boolean allows(Kind kind) {
    return allowed.contains(kind);
  }

  /** The text of the refusal; empty, after a warning, if that kind is allowed. */
  public Optional<String> objection(Kind kind, String loss) {
    if (!allows(kind)) {
      return Optional.of(loss + "\nTo go on anyway, pass --allow " + kind.option() + ".");
    }
    if (reported.add(loss)) {
      warnings.accept("Warning: " + loss);
    }
    return Optional.empty();
  }

  /** Throws unless that kind is allowed. */
  public void require(Kind kind, String loss) throws IOException {
    Optional<String> objection = objection(kind, loss);
    if (objection.isPresent()) {
      throw new Router.Failure(objection.get());
    }
  }
}
