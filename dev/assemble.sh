# What a build leaves for bin/launch; to be sourced by bash from the root of the clone, with jdk set.
#
#   target/vigil/DATE-PID/   the jars and their AOT caches. Every build gets a folder of its own, since a running server goes
#                            on reading the jars it began with; the last three are kept
#   target/built             its time is the start of the build, its lines are that folder and the JDK; replaced in one step

# Maven builds these and what they depend on.
programs=tools/cli,tools/backup

# The question that bin/launch asks.
is_built() {
  [ -e target/built ] && [ "$(tail -n 1 target/built)" = "$jdk" ] || return 1
  [ -z "$(find pom.xml bin/launch bin/jvm {.,core,tools}/*/{pom.xml,src/main} -newer target/built -print -quit 2> /dev/null)" ]
}

# copy_jars FOLDER: what Maven has built. The modules in core/ become one core.jar, which users have on their class paths.
copy_jars() {
  local program classes contents=()
  for program in ${programs//,/ }; do cp -R "$program/target/${program##*/}.jar" "$program"/target/libraries/* "$1/"; done
  for classes in core/*/target/classes; do contents+=(-C "$classes" io); done
  rm "$1"/core*.jar
  "$jdk/bin/jar" -J-XX:TieredStopAtLevel=1 --create --no-compress --file "$1/core.jar" -C "$classes" META-INF "${contents[@]}"
}

# link_names FOLDER JAVA: a link to java for each program. bin/launch runs that link, which gives the process its name.
link_names() {
  local name
  mkdir "$1/names"
  for name in {vigil,redis,valkey}-{server,sentinel,cli,check-aof,check-rdb} vigil-{up,status,proxy,backup,import}; do
    ln -s "$2" "$1/names/$name"
  done
}

# target/started was touched when the build began: what is saved since then is newer than the build.
assemble() {
  local dist old
  dist=target/vigil/$(date +%Y%m%d-%H%M%S)-$$
  mkdir -p "$dist"
  copy_jars "$dist"
  link_names "$dist" "$jdk/bin/java"
  printf '%s\n%s\n' "$dist" "$jdk" > target/built.new
  touch -r target/started target/built.new
  mv target/built.new target/built
  # shellcheck disable=SC2012 # the names are ours: dates
  for old in $(ls -dr target/vigil/* | tail -n +4); do rm -r "$old"; done
}
