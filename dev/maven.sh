# Prepares Maven; to be sourced by bash after dev/jdk.sh, from the root of the clone, with jdk set.

# find_maven sets mvn to the wrapper, which downloads the version in .mvn/wrapper on first use.
find_maven() {
  mvn=$PWD/mvnw
  # Maven's own libraries make a JDK 25 warn; the warnings are not ours to mend.
  export JAVA_HOME=$jdk MAVEN_OPTS="${MAVEN_OPTS:-} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
  # The optimising compiler costs a build more than it saves.
  MAVEN_OPTS+=" -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
}

# copy_sources FOLDER: what Maven needs, for a build that leaves the classes under a running test or server as they are.
copy_sources() {
  mkdir -p "$1"
  tar -cf - pom.xml LICENSE NOTICE .mvn dev/errorprone {.,core,tools,tests,bench}/*/{pom.xml,src} | tar -xf - -C "$1"
}
