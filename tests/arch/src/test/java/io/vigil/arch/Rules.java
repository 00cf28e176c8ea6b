package io.vigil.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.members;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The walls between the rooms of the design. A rule takes the package it guards as an argument, so
 * that it can be run on the product and on a fixture that breaks it.
 */
final class Rules {
  private Rules() {}

  /** The compiler orders the modules; this orders the subsystems inside each. */
  static ArchRule subsystemsHaveNoCycles(String root) {
    return slices().matching(root + ".core.(*)..").should().beFreeOfCycles();
  }

  static ArchRule packagesHaveNoCycles(String root) {
    return slices().matching(root + ".(**)").should().beFreeOfCycles().allowEmptyShould(true);
  }

  /** The exceptions are commands that Redis defines across types: SORT, and ZUNION on sets. */
  static ArchRule dataTypesAreSelfContained(String root) {
    String core = root + ".core.";
    String registry = core + "type.builtin";
    ArchCondition<JavaClass> nameNoOtherType =
        new ArchCondition<>("name no data type but their own") {
          @Override
          public void check(JavaClass item, ConditionEvents events) {
            String from = item.getPackageName();
            for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
              String to = dependency.getTargetClass().getBaseComponentType().getPackageName();
              boolean allowed =
                  to.equals(from)
                      || from.equals(core + "type.zset") && to.equals(core + "type.set")
                      || to.equals(registry)
                          && (from.equals(core + "node") || !from.startsWith(core));
              if (to.startsWith(core + "type.") && !allowed) {
                events.add(SimpleConditionEvent.violated(item, dependency.getDescription()));
              }
            }
          }
        };
    return classes()
        .that()
        .resideOutsideOfPackages(registry, core + "sort")
        .should(nameNoOtherType)
        .because("a type is added by one registration");
  }

  /** These classes are public only so that data types can implement their storage. */
  static ArchRule onlyStorageSeesRecords(String root) {
    return noClasses()
        .that(
            describe(
                "are commands, or outside keyspace and types",
                (JavaClass item) ->
                    item.getName().matches(".*Commands?([$].*)?")
                        || !resideInAnyPackage(
                                root + ".core.keyspace",
                                root + ".core.type..",
                                root + ".core.search.index")
                            .test(item)))
        .should()
        .dependOnClassesThat()
        .haveNameMatching(root + ".core.keyspace.(Records|RecordStore|Contents|ElementTable)");
  }

  /** A family is a file `...Commands` in command.data, or a package below it. */
  static ArchRule familiesDoNotSeeEachOther(String root) {
    String data = root + ".core.command.data";
    ArchCondition<JavaClass> seeNoOtherFamily =
        new ArchCondition<>("see no other family") {
          @Override
          public void check(JavaClass item, ConditionEvents events) {
            for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
              Optional<String> target = familyOf(data, dependency.getTargetClass());
              if (target.isPresent() && !target.equals(familyOf(data, item))) {
                events.add(SimpleConditionEvent.violated(item, dependency.getDescription()));
              }
            }
          }
        };
    return classes()
        .that(describe("belong to a family", item -> familyOf(data, item).isPresent()))
        .should(seeNoOtherFamily)
        .allowEmptyShould(true);
  }

  private static Optional<String> familyOf(String data, JavaClass item) {
    String name = item.getPackageName();
    if (!name.startsWith(data)) {
      return Optional.empty();
    }
    if (name.startsWith(data + ".")) {
      return Optional.of(name.substring(data.length() + 1));
    }
    String outermost = item.getName().substring(name.length() + 1).replaceAll("\\$.*", "");
    boolean isFamily = name.equals(data) && outermost.endsWith("Commands");
    return isFamily ? Optional.of(outermost) : Optional.empty();
  }

  static ArchRule sentinelAndCliSeeNoData(String root) {
    return noClasses()
        .that(
            resideInAnyPackage(
                root + ".core.sentinel..", root + ".admin..", root + ".cli..", root + ".backup.."))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(root + ".core.keyspace..", root + ".core.command.data.."))
        .allowEmptyShould(true);
  }

  /** The file codec runs on Offload too, on buffers of its own. */
  static ArchRule codecReachesNoMemory(String root) {
    return noClasses()
        .that(resideInAPackage(root + ".core.rdb.."))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                root + ".core.memory..", root + ".core.structure..", root + ".core.keyspace.."))
        .allowEmptyShould(true);
  }

  static ArchRule coreHasNoThreadsFilesOrSockets(String root) {
    return noClasses()
        .that(resideInAnyPackage(root + ".core..", root + ".lua.."))
        .should()
        .dependOnClassesThat(describe("belong to the outside world", Rules::isOutsideWorld))
        .allowEmptyShould(true)
        .because("they come in through io.vigil.core.env");
  }

  private static final Set<String> OUTSIDE_CLASSES =
      Set.of(
          "java.io.Console",
          "java.io.File",
          "java.io.FileInputStream",
          "java.io.FileOutputStream",
          "java.io.FileReader",
          "java.io.FileWriter",
          "java.io.RandomAccessFile",
          "java.lang.Process",
          "java.lang.ProcessBuilder",
          "java.lang.ProcessHandle",
          "java.lang.Runtime",
          "java.lang.Thread",
          "java.lang.ThreadLocal",
          "java.security.SecureRandom",
          "java.util.IdentityHashMap",
          "java.util.Random",
          "java.util.SplittableRandom",
          "java.util.Timer",
          "java.util.UUID",
          "java.util.WeakHashMap");

  private static boolean isOutsideWorld(JavaClass target) {
    String home = target.getPackageName();
    boolean outside =
        home.startsWith("java.net")
            || home.startsWith("java.nio.channels")
            || home.startsWith("java.nio.file")
            || home.startsWith("java.util.concurrent")
            || home.startsWith("java.util.random")
            || home.startsWith("java.util.logging")
            || OUTSIDE_CLASSES.contains(target.getName());
    return outside && !target.getName().equals("java.util.concurrent.Callable");
  }

  static ArchRule luaUsesNothingButTheJdk(String root) {
    return classes()
        .that(resideInAPackage(root + ".lua.."))
        .should()
        .onlyDependOnClassesThat(resideInAnyPackage(root + ".lua..", "java.."))
        .allowEmptyShould(true)
        .because("the engine is useful on its own");
  }

  static ArchRule coreUsesNothingButTheJdk(String root) {
    return classes()
        .that(resideInAPackage(root + ".core.."))
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(root + ".core..", root + ".lua..", "java..", "javax.crypto.."))
        .allowEmptyShould(true);
  }

  static ArchRule onlyScriptUsesLua(String root) {
    return noClasses()
        .that(resideInAPackage(root + ".core.."))
        .and()
        .resideOutsideOfPackage(root + ".core.script..")
        .should()
        .dependOnClassesThat(resideInAPackage(root + ".lua.."))
        .allowEmptyShould(true);
  }

  static ArchRule coreIsDeterministic(String root) {
    return classes()
        .that(resideInAnyPackage(root + ".core..", root + ".lua.."))
        .should(
            new ArchCondition<>(
                "call nothing that differs from one run, JVM or locale to the next") {
              @Override
              public void check(JavaClass item, ConditionEvents events) {
                for (JavaAccess<?> access : item.getAccessesFromSelf()) {
                  if (isVariable(access.getTarget()) || printsOtherDigitsOnJava17(access)) {
                    events.add(SimpleConditionEvent.violated(item, access.getDescription()));
                  }
                }
              }
            })
        .allowEmptyShould(true);
  }

  private static final Map<String, Set<String>> VARIABLE_METHODS =
      Map.ofEntries(
          Map.entry(
              "java.lang.System",
              Set.of(
                  "currentTimeMillis",
                  "nanoTime",
                  "identityHashCode",
                  "getenv",
                  "getProperty",
                  "lineSeparator",
                  "exit",
                  "gc",
                  "out",
                  "err",
                  "in")),
          Map.entry(
              "java.lang.Math",
              Set.of(
                  "random", "sin", "cos", "tan", "asin", "acos", "atan", "atan2", "exp", "expm1",
                  "log", "log10", "log1p", "pow", "cbrt", "hypot", "sinh", "cosh", "tanh")),
          Map.entry("java.lang.Object", Set.of("hashCode")),
          Map.entry("java.lang.Enum", Set.of("hashCode")),
          Map.entry("java.util.Map", Set.of("of", "ofEntries", "copyOf")),
          Map.entry("java.util.Set", Set.of("of", "copyOf")),
          Map.entry(
              "java.util.stream.Collectors",
              Set.of("toSet", "toUnmodifiableSet", "toUnmodifiableMap")),
          Map.entry("java.util.Collections", Set.of("shuffle")),
          Map.entry("java.util.Locale", Set.of("getDefault")),
          Map.entry("java.util.TimeZone", Set.of("getDefault")),
          Map.entry("java.nio.charset.Charset", Set.of("defaultCharset")),
          Map.entry("java.time.ZoneId", Set.of("systemDefault")),
          Map.entry("java.time.Instant", Set.of("now")),
          Map.entry("java.time.LocalDate", Set.of("now")),
          Map.entry("java.time.LocalDateTime", Set.of("now")),
          Map.entry("java.time.ZonedDateTime", Set.of("now")),
          Map.entry("java.lang.String", Set.of("formatted")));

  /** Signatures whose overloads with a locale or charset are allowed. */
  private static final Set<String> VARIABLE_SIGNATURES =
      Set.of(
          "java.lang.String.format(java.lang.String, [Ljava.lang.Object;)",
          "java.lang.String.getBytes()",
          "java.lang.String.toLowerCase()",
          "java.lang.String.toUpperCase()",
          "java.lang.String.<init>([B)",
          "java.lang.String.<init>([B, int, int)",
          "java.io.InputStreamReader.<init>(java.io.InputStream)",
          "java.io.OutputStreamWriter.<init>(java.io.OutputStream)",
          "java.io.ByteArrayOutputStream.toString()",
          "java.io.PrintStream.<init>(java.io.OutputStream)");

  /** Lua's NumberText uses the JDK's digits only where they cannot differ. */
  private static boolean printsOtherDigitsOnJava17(JavaAccess<?> access) {
    return DECIMAL_TEXT.matcher(access.getTarget().getFullName()).matches()
        && !access.getOriginOwner().getSimpleName().matches("ShortestDecimal|NumberText");
  }

  private static final Pattern DECIMAL_TEXT =
      Pattern.compile(
          "java\\.\\w+\\.(\\w+\\.(toString|append)|(String|BigDecimal)\\.valueOf)\\((double|float)\\)");

  private static boolean isVariable(AccessTarget target) {
    Set<String> names = VARIABLE_METHODS.getOrDefault(target.getOwner().getName(), Set.of());
    return names.contains(target.getName()) || VARIABLE_SIGNATURES.contains(target.getFullName());
  }

  static ArchRule coreHasNoMutableStatics(String root) {
    return fields()
        .that()
        .areDeclaredInClassesThat(resideInAnyPackage(root + ".core..", root + ".lua.."))
        .and()
        .areStatic()
        .should()
        .beFinal()
        .allowEmptyShould(true)
        .because("several nodes live in one process");
  }

  static ArchRule coreHasNoSynchronizedMethods(String root) {
    return com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods()
        .that()
        .areDeclaredInClassesThat(resideInAPackage(root + ".core.."))
        .should()
        .notHaveModifier(JavaModifier.SYNCHRONIZED)
        .allowEmptyShould(true);
  }

  /**
   * On a primary propagation alone writes the stream; on a replica one class passes on what it
   * received, to the byte.
   */
  static ArchRule onlyPropagationAppends(String root) {
    String stream = root + ".core.propagation.ReplicationStream";
    String applier = root + ".core.replication.replica.StreamApplier";
    return classes()
        .that(
            describe(
                "are not a source of the stream",
                item ->
                    !item.getPackageName().equals(root + ".core.propagation")
                        && !item.getName().equals(applier)))
        .should(notCall(stream, Set.of("append")))
        .allowEmptyShould(true);
  }

  /** The steps of a role change are public only because they lie in other packages. */
  static ArchRule onlyNodeRoleChangesTheRole(String root) {
    Set<String> steps = Set.of("configured", "detach", "attach", "demoted", "promoted");
    return classes()
        .that()
        .doNotHaveFullyQualifiedName(root + ".core.role.NodeRole")
        .and()
        .resideOutsideOfPackage(root + ".core.propagation")
        .should(notCall(root + ".core.replication.replica.ReplicaSide", steps))
        .andShould(notCall(root + ".core.propagation.Propagation", Set.of("primary")));
  }

  static ArchRule onlyServiceStateDecidesOnService(String root) {
    String core = root + ".core.";
    return classes()
        .that()
        .resideInAPackage(core + ".")
        .and()
        .doNotHaveFullyQualifiedName(core + "role.ServiceState")
        .should(notCall(core + "role.WriteLease", Set.of("isHeld")))
        .andShould(notCall(core + "replication.primary.PrimarySide", Set.of("hasEnoughReplicas")))
        .andShould(notCall(core + "consensus.Consensus", Set.of("refusesClients", "refusal")));
  }

  /**
   * Everyone else asks the role, the service state or a policy, not whether strong mode is on. A
   * Sentinel reads the names of its states in INFO.
   */
  static ArchRule fewSeeConsensus(String root) {
    String core = root + ".core.";
    return noClasses()
        .that()
        .resideInAPackage(core + ".")
        .and()
        .resideOutsideOfPackages(
            core + "consensus",
            core + "role",
            core + "cluster.strong",
            core + "group",
            core + "forwarding",
            core + "shards",
            core + "node")
        .should()
        .dependOnClassesThat(
            resideInAPackage(core + "consensus").and(not(simpleName("ConsensusState"))));
  }

  /** The protocol asks its {@code Manager}, and never which one it has. */
  static ArchRule consensusKnowsNoManager(String root) {
    String manager = root + ".core.consensus.Manager";
    return noClasses()
        .that()
        .resideInAPackage(root + ".core.consensus")
        .and()
        .haveNameNotMatching(".*[.]Sentinel(Hints|Requests)([$].*)?")
        .should()
        .dependOnClassesThat(
            describe(
                "are a kind of manager",
                (JavaClass item) ->
                    item.isAssignableTo(manager) && !item.getName().equals(manager)));
  }

  /** The rest of the role asks the {@code Safeguards} that apply, not whether strong mode is on. */
  static ArchRule safeguardsAreChosenOnce(String root) {
    String role = root + ".core.role";
    return classes()
        .that()
        .resideInAPackage(role)
        .and()
        .haveNameNotMatching(role + "[.](Replication|ServiceState)")
        .should(notCall(root + ".core.consensus.Consensus", Set.of("isMember")));
  }

  /** The rest of the wiring calls the node's {@code Mode} without knowing which one it is. */
  static ArchRule modeIsChosenOnce(String root) {
    String core = root + ".core.";
    Set<String> subsystems =
        Set.of(core + "cluster.Cluster", core + "group.Group", core + "forwarding.Forwarding");
    return noClasses()
        .that()
        .resideInAnyPackage(core + "lifecycle", core + "node", core + "service")
        .and()
        .haveNameNotMatching(".*[.](NodeMode|ClusterMode|ClusterServer|GroupMode|ShardsMode)")
        .should()
        .accessTargetWhere(
            describe(
                "it belongs to one mode",
                (JavaAccess<?> access) -> subsystems.contains(access.getTargetOwner().getName())))
        .orShould()
        .accessField(core + "config.Settings", "clusterEnabled")
        .orShould()
        .accessField(core + "config.Settings", "vigilGroup")
        .orShould()
        .callMethod(core + "node.Node", "cluster")
        .orShould()
        .callMethod(core + "node.Node", "group");
  }

  /** The rest of Sentinel calls a {@code FailoverPolicy} without knowing which one it is. */
  static ArchRule onlySentinelPolicyKnowsTheMode(String root) {
    String sentinel = root + ".core.sentinel.";
    String report = sentinel + "monitor.InfoReport";
    return noClasses()
        .that()
        .resideInAPackage(sentinel + ".")
        .and()
        .resideOutsideOfPackage(sentinel + "policy")
        .and()
        .doNotHaveFullyQualifiedName(report)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*[.](AsyncPolicy|StrongPolicy|ConsensusState)")
        .orShould()
        .callMethod(report, "isStrongMember")
        .orShould()
        .callMethod(report, "servesAsynchronously");
  }

  static ArchRule onlyTheKeyspaceMutatesTables(String root) {
    return classes()
        .that(
            describe(
                "are neither keyspace nor structure",
                item ->
                    !resideInAnyPackage(root + ".core.keyspace..", root + ".core.structure..")
                        .test(item)))
        .should(
            notCall(
                root + ".core.structure.Table",
                Set.of("insert", "replaceFound", "removeFound", "moveStep", "noteDeadline")))
        .allowEmptyShould(true);
  }

  /**
   * Programs that embed a node see types of {@code embed} and of the JDK, and no others of ours.
   */
  static ArchRule whatIsEmbeddedShowsNoInside(String root) {
    ArchCondition<JavaMember> showOnlyTheirOwn =
        new ArchCondition<>("show only types that are made for it") {
          @Override
          public void check(JavaMember item, ConditionEvents events) {
            for (JavaClass type : item.getAllInvolvedRawTypes()) {
              String home = type.getBaseComponentType().getPackageName() + ".";
              if (home.startsWith(root + ".") && !home.startsWith(root + ".embed.")) {
                events.add(
                    SimpleConditionEvent.violated(item, item.getFullName() + " shows " + type));
              }
            }
          }
        };
    return members()
        .that(
            describe(
                "programs can see",
                member ->
                    resideInAPackage(root + ".embed..").test(member.getOwner())
                        && isVisible(member.getOwner().getModifiers())
                        && isVisible(member.getModifiers())))
        .should(showOnlyTheirOwn)
        .allowEmptyShould(true);
  }

  private static boolean isVisible(Set<JavaModifier> modifiers) {
    return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
  }

  private static final Map<String, Set<String>> OF_THE_WHOLE_PROCESS =
      Map.of(
          "java.lang.System",
          Set.of("exit", "gc", "setProperty", "setProperties", "setOut", "setErr", "setIn"),
          "java.lang.Runtime",
          Set.of("exit", "halt", "gc", "addShutdownHook"),
          "java.lang.Thread",
          Set.of("setDefaultUncaughtExceptionHandler"),
          "java.security.Security",
          Set.of("setProperty", "addProvider", "insertProviderAt", "removeProvider"),
          "java.util.Locale",
          Set.of("setDefault"),
          "java.util.TimeZone",
          Set.of("setDefault"));

  static ArchRule guestsLeaveTheProcessAlone(String root) {
    return classes()
        .that(resideInAnyPackage(root + ".embed..", root + ".junit..", root + ".spring.."))
        .should(
            new ArchCondition<>("change nothing of the whole process") {
              @Override
              public void check(JavaClass item, ConditionEvents events) {
                for (JavaAccess<?> access : item.getAccessesFromSelf()) {
                  AccessTarget target = access.getTarget();
                  if (OF_THE_WHOLE_PROCESS
                      .getOrDefault(target.getOwner().getName(), Set.of())
                      .contains(target.getName())) {
                    events.add(SimpleConditionEvent.violated(item, access.getDescription()));
                  }
                }
              }
            })
        .allowEmptyShould(true)
        .because("it belongs to the program around them");
  }

  /** Wiring may pass these on; a class that calls them belongs to a subsystem. */
  static ArchRule nodeOnlyWires(String root) {
    Set<String> tools = Set.of("Log", "Timers", "Disk", "Offload", "InfoText");
    return noClasses()
        .that(resideInAPackage(root + ".core.node.."))
        .should()
        .callMethodWhere(
            describe(
                "the owner is one of " + tools,
                access -> tools.contains(access.getTargetOwner().getSimpleName())));
  }

  static ArchRule integrationsSeeOnlyEmbed(String root) {
    return noClasses()
        .that(resideInAnyPackage(root + ".junit..", root + ".spring.."))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(root + ".core..", root + ".transport..", root + ".server.."))
        .allowEmptyShould(true);
  }

  /** A server has these libraries neither on its class path nor in its AOT cache. */
  static ArchRule onlyBackupUsesItsLibraries(String root) {
    return noClasses()
        .that()
        .resideOutsideOfPackage(root + ".backup..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(root + ".backup..", "software.amazon..", "com.exceptionfactory.."));
  }

  static ArchRule toolsShareOneClient(String root) {
    return noClasses()
        .that(resideInAnyPackage(root + ".cli..", root + ".backup.."))
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.net.Socket")
        .orShould()
        .callMethod(root + ".admin.discovery.NodeLine", "parse", "java.lang.String")
        .because("admin has the blocking client, and NodeClient asks a node whom it knows");
  }

  private static ArchCondition<JavaClass> notCall(String owner, Set<String> methods) {
    return new ArchCondition<>("not call " + methods + " of " + owner) {
      @Override
      public void check(JavaClass item, ConditionEvents events) {
        for (JavaAccess<?> access : item.getAccessesFromSelf()) {
          AccessTarget target = access.getTarget();
          if (target.getOwner().getName().equals(owner) && methods.contains(target.getName())) {
            events.add(SimpleConditionEvent.violated(item, access.getDescription()));
          }
        }
      }
    };
  }
}
