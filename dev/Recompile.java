import module java.base;

import java.lang.classfile.Attributes;
import javax.tools.ToolProvider;

/**
 * Updates the classes and jars of Maven's last build, by compiling only the sources that have
 * changed and those that use a changed declaration. Maven would compile every dependent module.
 *
 * <p>The argument is {@code record}, after Maven has built everything, or else {@code main} or
 * {@code test}, which is how far to compile. The status 3 means that only Maven can do the job.
 */
final class Recompile {
  private static final Path STATE = Path.of("target/compiled");
  private static final String OUTDATED = "outdated";
  private static final int NEEDS_MAVEN = 3;

  /** The checksum that each input had when it was last built, by path. */
  private final Properties built = new Properties();

  private final Map<String, String> current = new TreeMap<>();
  private final Map<String, Set<String>> mentions = new HashMap<>();
  private final Map<Path, List<Path>> listings = new HashMap<>();
  private final List<Root> roots = new ArrayList<>();

  /** A folder of sources or resources, such as {@code core/base/src/main/java}. */
  private record Root(String module, String scope, String kind) {
    String prefix() {
      return module + "/src/" + scope + "/" + kind + "/";
    }

    boolean isTest() {
      return scope.equals("test");
    }

    boolean isLibrary() {
      return !isTest()
          && kind.equals("java")
          && Files.exists(Path.of(module, "src/main/java17.profile"));
    }

    String languageLevel() {
      if (isTest() || module.startsWith("tests/")) {
        return "25";
      }
      return kind.equals("java25") ? "17" : "21";
    }

    Path target(String name) {
      return Path.of(module, "target", name);
    }

    Path output() {
      return target(isTest() ? "test-classes" : "classes");
    }

    Path outputOf(String input) {
      return output().resolve(input.substring(prefix().length()));
    }
  }

  void main(String[] arguments) throws IOException {
    findInputs();
    int status = arguments[0].equals("record") ? record() : update(arguments[0].equals("test"));
    try (Writer out = Files.newBufferedWriter(STATE)) {
      built.store(out, null);
    }
    System.exit(status);
  }

  private void findInputs() throws IOException {
    List<String> modules =
        Pattern.compile("<module>((?!bench/).*)</module>")
            .matcher(Files.readString(Path.of("pom.xml")))
            .results()
            .map(match -> match.group(1))
            .toList();
    List<Path> inputs = new ArrayList<>(List.of(Path.of("pom.xml")));
    modules.forEach(module -> inputs.add(Path.of(module, "pom.xml")));
    for (String scope : List.of("main", "test")) {
      for (String module : modules) {
        for (String kind : List.of("resources", "java", "java25")) {
          roots.add(new Root(module, scope, kind));
          inputs.addAll(files(Path.of(roots.getLast().prefix())));
        }
      }
    }
    for (Path input : inputs) {
      CRC32 checksum = new CRC32();
      checksum.update(Files.readAllBytes(input));
      current.put(input.toString(), Long.toHexString(checksum.getValue()));
    }
  }

  private int record() {
    long started = new File("target/started").lastModified();
    current.forEach(
        (path, sum) -> built.put(path, new File(path).lastModified() > started ? OUTDATED : sum));
    return 0;
  }

  private int update(boolean withTests) throws IOException {
    try (Reader in = Files.newBufferedReader(STATE)) {
      built.load(in);
    }
    // An interrupted run leaves no state, so that Maven builds next.
    Files.delete(STATE);
    if (changed("").stream().anyMatch(path -> path.endsWith("pom.xml"))) {
      return NEEDS_MAVEN;
    }
    for (Root root : roots) {
      if (!withTests && (root.isTest() || root.module.startsWith("tests/"))) {
        continue;
      }
      for (List<String> inputs; !(inputs = changed(root.prefix())).isEmpty(); ) {
        if (root.kind.equals("resources")) {
          copy(root, inputs);
        } else if (!compile(root, inputs)) {
          return 1;
        }
        for (String input : inputs) {
          built.compute(input, (_, _) -> current.get(input));
        }
      }
    }
    return 0;
  }

  /** The inputs under this prefix that are new, edited, deleted or marked as outdated. */
  private List<String> changed(String prefix) {
    return Stream.concat(current.keySet().stream(), built.keySet().stream().map(String::valueOf))
        .filter(path -> path.startsWith(prefix))
        .filter(path -> !Objects.equals(current.get(path), built.get(path)))
        .distinct()
        .toList();
  }

  private void copy(Root root, List<String> resources) throws IOException {
    install(
        root,
        resources.stream().map(root::outputOf).toList(),
        Path.of(root.prefix()),
        resources.stream().filter(current::containsKey).map(Path::of).toList());
  }

  private boolean compile(Root root, List<String> sources) throws IOException {
    System.err.println("vigil: compiling " + sources.size() + " of " + root.prefix());
    Path fresh = Files.createDirectories(Path.of("target/recompiled"));
    for (Path leftover : files(fresh)) {
      Files.delete(leftover);
    }
    List<String> present = sources.stream().filter(current::containsKey).toList();
    String[] arguments =
        Stream.concat(options(root, fresh).stream(), present.stream()).toArray(String[]::new);
    if (!present.isEmpty() && runCompiler(root, arguments) != 0) {
      return false;
    }
    List<Path> old = new ArrayList<>();
    Map<String, Set<String>> before = new HashMap<>();
    for (String source : sources) {
      old.addAll(classesOf(root, source));
      before.put(source, declarations(classesOf(root, source)));
    }
    install(root, old, fresh, files(fresh));
    Set<String> redeclared = new HashSet<>();
    for (String source : sources) {
      mentions.remove(source);
      if (!before.get(source).equals(declarations(classesOf(root, source)))) {
        redeclared.add(topLevelName(source));
      }
    }
    if (!redeclared.isEmpty()) {
      outdateUsers(root, redeclared);
    }
    return true;
  }

  private static int runCompiler(Root root, String[] arguments) {
    return root.isLibrary()
        ? org.frgaal.Main.compile(arguments)
        : ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments);
  }

  /** Maven's compiler options, except that only libraries are checked for APIs that are too new. */
  private static List<String> options(Root root, Path output) throws IOException {
    String pom = Files.readString(Path.of(root.module, "pom.xml"));
    String level = root.languageLevel();
    String target = root.isLibrary() ? "17" : level;
    String libraries = Files.readString(root.target("test.classpath"));
    List<String> options = new ArrayList<>(List.of("-g", "-parameters", "-nowarn"));
    options.addAll(List.of("-source", level, "-target", target, "-Xlint:-options"));
    if (!root.isLibrary()) {
      options.add("-XDignore.symbol.file");
    }
    options.add(pom.contains("<proc>full") ? "-proc:full" : "-proc:none");
    options.addAll(List.of("-d", output.toString(), "-sourcepath", ""));
    options.addAll(List.of("-cp", root.output() + ":" + root.target("classes") + ":" + libraries));
    if (root.kind.equals("java25")) {
      options.add("--add-modules=jdk.incubator.vector");
    }
    return options;
  }

  /** Replaces the old outputs by files of another folder, also in the module's jar. */
  private void install(Root root, List<Path> old, Path folder, List<Path> files)
      throws IOException {
    List<Path> removed = old.stream().map(root.output()::relativize).toList();
    replace(root.output(), removed, folder, files);
    listings.clear();
    for (Path jar : list(root.target(""))) {
      String name = jar.getFileName().toString();
      if (name.matches(
          root.isTest() ? ".*-tests\\.jar" : ".*(?<!-tests|-sources|-javadoc)\\.jar")) {
        try (var contents = FileSystems.newFileSystem(jar)) {
          replace(contents.getPath("/"), removed, folder, files);
        }
        Path shipped = Path.of("tools/cli/target/libraries", name);
        if (Files.exists(shipped)) {
          Files.copy(jar, shipped, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  private static void replace(Path output, List<Path> removed, Path folder, List<Path> files)
      throws IOException {
    for (Path name : removed) {
      Files.deleteIfExists(output.resolve(name.toString()));
    }
    for (Path file : files) {
      Path copy = output.resolve(folder.relativize(file).toString());
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Marks the sources that mention one of these classes, or a class that inherits from one. */
  private void outdateUsers(Root from, Set<String> names) throws IOException {
    int known = names.size();
    for (Root root : roots.subList(roots.indexOf(from), roots.size())) {
      String prefix = root.prefix();
      for (String source : current.keySet()) {
        if (source.startsWith(prefix)
            && source.endsWith(".java")
            && !Collections.disjoint(mentionsOf(root, source), names)) {
          built.put(source, OUTDATED);
          if (inherits(classesOf(root, source), names)) {
            names.add(topLevelName(source));
          }
        }
      }
    }
    if (names.size() > known) {
      outdateUsers(from, names);
    }
  }

  private static boolean inherits(List<Path> classes, Set<String> names) throws IOException {
    return visible(classes).stream()
        .flatMap(type -> Stream.concat(type.superclass().stream(), type.interfaces().stream()))
        .anyMatch(parent -> names.contains(topLevelName(parent.asInternalName())));
  }

  /** Capitalized words. Only a source names inlined constants, and only a class inferred types. */
  private Set<String> mentionsOf(Root root, String source) throws IOException {
    if (!mentions.containsKey(source)) {
      Set<String> words = new HashSet<>();
      addWords(Files.readAllBytes(Path.of(source)), words);
      for (Path file : classesOf(root, source)) {
        addWords(Files.readAllBytes(file), words);
      }
      mentions.put(source, words);
    }
    return mentions.get(source);
  }

  private static void addWords(byte[] text, Set<String> words) {
    for (int start = 0, end = 0; end < text.length; end++) {
      if (text[end] < '0' || !Character.isLetterOrDigit(text[end])) {
        if (text[start] >= 'A' && text[start] <= 'Z') {
          words.add(new String(text, start, end - start, StandardCharsets.ISO_8859_1));
        }
        start = end + 1;
      }
    }
  }

  /** What other sources can depend on: one line for each class and member that is not private. */
  private static Set<String> declarations(List<Path> classes) throws IOException {
    Set<String> lines = new HashSet<>();
    for (ClassModel type : visible(classes)) {
      String name = type.thisClass().asInternalName();
      String parents = names(type.superclass().stream().toList()) + names(type.interfaces());
      declare(lines, name + parents, type.flags(), type);
      for (FieldModel field : type.fields()) {
        declare(lines, name + field.fieldName() + field.fieldType(), field.flags(), field);
      }
      for (MethodModel method : type.methods()) {
        declare(lines, name + method.methodName() + method.methodType(), method.flags(), method);
      }
    }
    return lines;
  }

  private static void declare(
      Set<String> lines, String name, AccessFlags flags, AttributedElement element) {
    if ((flags.flagsMask() & ClassFile.ACC_PRIVATE) == 0) {
      lines.add(
          name
              + flags.flagsMask()
              + element.findAttribute(Attributes.signature()).map(a -> a.signature().stringValue())
              + element
                  .findAttribute(Attributes.constantValue())
                  .map(a -> a.constant().constantValue())
              + element.findAttribute(Attributes.exceptions()).map(a -> names(a.exceptions()))
              + element
                  .findAttribute(Attributes.permittedSubclasses())
                  .map(a -> names(a.permittedSubclasses())));
    }
  }

  private static String names(List<ClassEntry> classes) {
    return classes.stream().map(ClassEntry::asInternalName).toList().toString();
  }

  /** Parses those classes that are neither anonymous nor local. */
  private static List<ClassModel> visible(List<Path> classes) throws IOException {
    List<ClassModel> types = new ArrayList<>();
    for (Path file : classes) {
      if (!file.toString().matches(".*\\$\\d.*")) {
        types.add(ClassFile.of().parse(file));
      }
    }
    return types;
  }

  private List<Path> classesOf(Root root, String source) {
    String name = topLevelName(source);
    return list(root.outputOf(source).getParent()).stream()
        .filter(file -> file.toString().endsWith(".class"))
        .filter(file -> topLevelName(file.toString()).equals(name))
        .toList();
  }

  /** Returns {@code B} for {@code a/B.java}, {@code a/B$C.class} and {@code a/B}. */
  private static String topLevelName(String path) {
    String file = path.substring(path.lastIndexOf('/') + 1).replace('$', '.') + '.';
    return file.substring(0, file.indexOf('.'));
  }

  private List<Path> list(Path folder) {
    return listings.computeIfAbsent(
        folder,
        _ ->
            Stream.ofNullable(folder.toFile().list())
                .flatMap(Stream::of)
                .map(folder::resolve)
                .toList());
  }

  private static List<Path> files(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
