# --replica: the suite uses one external server, which is the replica of a group of two.

namespace eval replica {
    # The suite's tags for cases about a single node: its debug hooks, files, replication stream, memory and statistics.
    variable node_local {needs:debug needs:save needs:repl needs:config-maxmemory needs:config-resetstat}
}

proc replica::port {} {
    expr {$::options(baseport) - 1}
}

proc replica::suite_options {} {
    variable node_local
    list --host 127.0.0.1 --port [port] --tags [join [lmap tag $node_local {string cat - $tag}]]
}

# Returns once the replica forwards. tests/conformance/run ends both nodes.
proc replica::start_group {} {
    global options trees
    set ports [list [expr {[port] - 1}] [port]]
    foreach port $ports priority {100 0} {
        set folder [file join $trees node-$port]
        file mkdir $folder
        # INFO comes from the primary, where the cases look for their blocked clients.
        set session [exec setsid $options(server) --dir $folder --port $port --bind 127.0.0.1 \
            --vigil-group {*}[lmap each $ports {string cat 127.0.0.1: $each}] --replica-priority $priority \
            --vigil-group-timeout 20000 --vigil-group-client-timeout 60000 --vigil-group-primary-for * \
            --vigil-redis-version 7 --enable-debug-command yes --notify-keyspace-events KEA \
            >& [file join $folder log] &]
        set sessions [open [file join $trees sessions] a]
        puts $sessions $session
        close $sessions
    }
    set deadline [expr {[clock seconds] + 120}]
    while {[catch {exec redis-cli -p [port] dbsize} reply] || $reply ne "0"} {
        if {[clock seconds] > $deadline} {give_up "the group has not formed: $reply"}
        after 100
    }
}

# Upstream keeps shard channels from external servers, which might be clusters. The file's first block needs no more than ours.
proc replica::admit_shard_channels {tree} {
    set path [file_path $tree unit/pubsubshard]
    cases::write_script $path [regsub { external:skip} [cases::read_script $path] {}]
}
