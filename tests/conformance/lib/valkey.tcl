# --valkey: how a copy of Valkey's suite is adapted to a server that answers as Redis 8.8.

namespace eval valkey {}

proc valkey::check_options {chosen} {
    if {$::options(replica)} {give_up "--replica runs only Redis's suite"}
    if {"main" in $chosen || "cluster" in $chosen} {give_up "with --valkey, name files such as unit/cluster/base, or none for all that are listed"}
    if {!$::isolated} {give_up "Valkey's suite leaves loopback, and no network namespace can be made here"}
}

proc valkey::adapt {tree} {
    # Redis lacks this directive, and Vigil's clusters have one database.
    replace_in $tree assets/default.conf {enable-debug-assert yes} {}
    replace_in $tree instances.tcl {enable-debug-assert yes} {}
    replace_in $tree support/cluster_util.tcl { cluster-databases 16} {}
    # The setup of each cluster waits until its replicas have an offset, which the first ping gives them.
    replace_in $tree support/cluster_util.tcl {cluster-enabled yes} {cluster-enabled yes repl-ping-replica-period 1}
    # A cluster whose only line is skipped need not start.
    set start {set teardown_code {}}
    replace_in $tree support/cluster_util.tcl $start "if {\[string is space \$code\]} return; $start"
    # A JVM on a busy machine can take longer to start than the 5 seconds that the suite allows.
    set loop {while {[incr retrynum -1]}}
    replace_in $tree support/server.tcl $loop "incr retrynum 500; $loop"
    # Tcl begins a TLS handshake only with the first command, which can be later than Vigil allows while other nodes start.
    set connected {dict set srv "client" $client}
    replace_in $tree test_helper.tcl $connected [join [list $connected {if {$::tls && $::singledb} {::tls::handshake [$client channel]}}] \n]
}

# Applies the lines of tests/conformance/valkey/wording that name the file.
proc valkey::reword {tree file} {
    foreach line [split [cases::read_script [list_path wording]] \n] {
        if {[regexp {^\s*(#|$)} $line]} continue
        if {![regexp {^(\S+) +(\S.*) => (.+)$} $line -> named text replacement]} {give_up "wording: expected FILE TEXT => TEXT, found: $line"}
        if {$named eq $file} {replace_in $tree [file_path $tree $file] $text $replacement}
    }
}
