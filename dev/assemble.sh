# What a build leaves for bin/launch; to be sourced by bash from the root of the clone, with jdk set.
#
#   target/vigil/DATE-PID/   the jars and their AOT caches. Every build gets a folder of its own, since a running server goes
#                            on reading the jars it began with; the last three are kept
#   target/built             its time is the start of the build, its lines are that folder and the JDK; replaced in one step

# The modules whose jars bin/launch runs, bottom-up.
shipped=(lua core transport admin server cli backup)

# The question that bin/launch asks, with the modules' POMs.
is_built() {
  [ -e target/built ] && [ "$(tail -n 1 target/built)" = "$jdk" ] || return 1
  local module sources=(pom.xml bin/launch bin/jvm)
  for module in "${shipped[@]}"; do sources+=("$module/pom.xml" "$module/src/main"); done
  [ -z "$(find "${sources[@]}" -newer target/built -print -quit 2> /dev/null)" ]
}

# The jars and libraries that Maven has built, one per line.
maven_output() {
  local module
  for module in "${shipped[@]}"; do echo "$module/target/$module.jar"; done
  printf '%s\n' cli/target/libraries/*.jar backup/target/libraries/s3
}

# assemble STARTED JAR-OR-FOLDER...   STARTED is a file touched when the build began: what is saved since then is newer than the build.
assemble() {
  local started=$1 dist old
  shift
  dist=target/vigil/$(date +%Y%m%d-%H%M%S)-$$
  mkdir -p "$dist"
  cp -R "$@" "$dist/"
  printf '%s\n%s\n' "$dist" "$jdk" > target/built.new
  touch -r "$started" target/built.new
  mv target/built.new target/built
  # shellcheck disable=SC2012 # the names are ours: dates
  for old in $(ls -dr target/vigil/* | tail -n +4); do rm -r "$old"; done
}
