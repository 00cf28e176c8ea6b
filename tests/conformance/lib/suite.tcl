# How a file of any suite is copied, cut, run and read.

# Longest silence of a run before it is ended, in seconds: a case of the suite waits two minutes at most.
set silence_limit 400

# The same where cases send ten gigabytes without a word in between.
set large_silence_limit 1800

# Where the copy for a run comes from is said by a command that cuts it: `{*}$cut TREE FILE`.

# The suite that a file is of: main, or one of those whose files share their instances.
proc suite_of {file} {
    if {[regexp {^(sentinel|cluster)/} $file -> suite]} {return $suite}
    return main
}

proc file_path {root file} {
    set suite [suite_of $file]
    if {$suite eq "main"} {return [file join $root tests $file.tcl]}
    return [file join $root tests $suite tests [file tail $file].tcl]
}

# The list the suite keeps of itself, in its order.
proc main_files {root} {
    set channel [open [file join $root tests test_helper.tcl]]
    set script [read $channel]
    close $channel
    regexp {set ::all_tests (\{.*?\n\})} $script -> files
    return [lindex $files 0]
}

# All files of a suite that shares its instances.
proc shared_files {root suite} {
    lmap path [lsort [glob -nocomplain [file join $root tests $suite tests *.tcl]]] {
        string cat $suite/ [file rootname [file tail $path]]
    }
}

# Edits a file of the copy, and fails if the text is not there.
proc replace_in {tree file text replacement} {
    set path [file join $tree tests $file]
    set script [cases::read_script $path]
    if {[string first $text $script] < 0} {error "$path lacks '$text'"}
    cases::write_script $path [string map [list $text $replacement] $script]
}

# The name with which the suite's programs begin.
proc project {} {
    expr {$::options(valkey) ? "valkey" : "redis"}
}

# The suite's AOF reader takes every line for a command; a server skips annotations, such as Vigil's checksums.
proc skip_aof_annotations {tree} {
    set read {if {[gets $fp count] == -1} return ""}
    set skip {while {[string index $count 0] eq "#"} {if {[gets $fp count] == -1} return ""}}
    replace_in $tree support/util.tcl $read "$read; $skip"
}

# A tree to run in: the suite's own files, and the programs under test where it looks for them.
proc make_tree {name} {
    global trees source_folder here options
    # Short, because the path of a Unix socket in the tree may have only 106 bytes.
    set tree [file join $trees [string range $name end-9 end]-[format %08x [zlib crc32 [project]$name]]]
    file delete -force $tree
    file mkdir [file join $tree src]
    exec cp -r [file join $source_folder tests] $tree
    file mkdir [file join $tree tests tmp] [file join $tree tests sentinel tmp] [file join $tree tests cluster tmp]
    skip_aof_annotations $tree
    if {$options(valkey)} {valkey::adapt $tree} else {set ::env(VIGIL_REDIS_VERSION) 7}
    # Some cases look for keys and error texts in the log.
    if {!$options(stock)} {exec printf {\nhide-user-data-from-log no\n} >> [file join $tree tests assets default.conf]}
    if {$options(replica)} {replica::admit_shard_channels $tree}
    if {$options(tls)} {file copy [certificates] [file join $tree tests tls]}
    set programs [list redis-server $options(server) redis-sentinel $options(sentinel) \
        redis-cli $options(cli) redis-benchmark $options(benchmark)]
    foreach tool {redis-check-rdb redis-check-aof} {
        set command [file join [file dirname $options(server)] $tool]
        if {[file executable $command]} {lappend programs $tool $command}
    }
    foreach {program command} $programs {
        set path [file join $tree src [string map [list redis [project]] $program]]
        set channel [open $path w 0755]
        puts $channel "#!/bin/sh\nexec '$command' \"\$@\""
        close $channel
    }
    return $tree
}

# The certificates of a run over TLS, which the suite's own script makes once.
proc certificates {} {
    global work options
    file join $work [expr {$options(valkey) ? "valkey-certificates" : "certificates"}] tests tls
}

proc make_certificates {} {
    global options source_folder
    set folder [file dirname [file dirname [certificates]]]
    if {[file exists $folder/complete]} return
    file mkdir [certificates]
    # Without this file, the script searches for a prime, which can take minutes.
    set parameters [file join [certificates] [expr {$options(valkey) ? "valkey.dh" : "redis.dh"}]]
    exec openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out $parameters
    exec sh -c {cd "$0" && exec "$1" >make.log 2>&1} $folder [file join $source_folder utils gen-test-certs.sh]
    close [open $folder/complete w]
}

# The commands that stand where a case was cut. Where instances are shared it prints what a case prints there.
proc note_in_main {name} {
    return "send_data_packet \$::test_server_fd skip $name"
}

proc note_in_shared {name} {
    return "puts \"\[clock format \[clock seconds\] -format %H:%M:%S\]> [string range $name 1 end-1]: SKIPPED\""
}

proc cut_file {entries tree file} {
    set note [expr {[suite_of $file] eq "main" ? "note_in_main" : "note_in_shared"}]
    cases::cut [file_path $tree $file] [entries_of $file $entries] [support_procedures] $note
    if {$::options(valkey)} {valkey::reword $tree $file}
}

proc entries_of {file entries} {
    lmap entry $entries {
        if {[dict get $entry file] ne $file} continue
        set entry
    }
}

# Procedures that cases may call, from the suite's support files and the one helper that is replaced.
proc support_procedures {} {
    global source_folder support_bodies
    if {![info exists support_bodies]} {
        set support_bodies [dict create]
        foreach path [glob [file join $source_folder tests support *.tcl]] {
            set channel [open $path]
            set support_bodies [dict merge $support_bodies [cases::procedures [read $channel]]]
            close $channel
        }
        foreach name {test start_server tags r redis} {dict unset support_bodies $name}
    }
    return $support_bodies
}

# Runs all files and returns file and result in turn; a result has passed, failed, skipped and seconds.
proc run_files {files pending skip} {
    set of [dict create main {} sentinel {} cluster {}]
    foreach file $files {dict lappend of [suite_of $file] $file}
    set cut [list cut_file [concat $pending $skip]]
    set results [run_main [lmap file [dict get $of main] {list $file $file $cut}]]
    foreach suite {sentinel cluster} {
        if {[llength [dict get $of $suite]]} {lappend results {*}[run_shared $suite [dict get $of $suite] $cut]}
    }
    return $results
}

# ---------------------------------------------------------------- the main suite

# Runs files side by side, one per slot. A run is its name, its file and the command that cuts the copy. With a limit
# in seconds a run is a try: it is ended when that is over, and neither printed nor kept.
proc run_main {runs {limit 0}} {
    global options queue results free_slots running
    set queue $runs
    set results [dict create]
    set running 0
    set free_slots {}
    for {set slot 0} {$slot < $options(jobs)} {incr slot} {lappend free_slots $slot}
    start_next $limit
    while {$running > 0} {vwait running}
    set ordered {}
    foreach each $runs {lappend ordered [lindex $each 0] [dict get $results [lindex $each 0]]}
    return $ordered
}

proc start_next {limit} {
    global queue free_slots running
    while {[llength $queue] && [llength $free_slots]} {
        set queue [lassign $queue next]
        set free_slots [lassign $free_slots slot]
        incr running
        start_file {*}$next $slot $limit
    }
}

proc start_file {name file cut slot limit} {
    global options run
    set tree [make_tree [string map {/ -} $file][expr {$limit ? "-$slot" : ""}]]
    {*}$cut $tree $file
    set share [expr {8000 / $options(jobs)}]
    set command [list --single $file --clients 1 --durable --dont-clean \
        --baseport [expr {$options(baseport) + $slot * $share}] --portcount [expr {$share - 100}]]
    if {$options(accurate)} {lappend command --accurate}
    if {$options(large-memory)} {lappend command --large-memory}
    if {$options(tls)} {lappend command --tls}
    if {$options(replica)} {lappend command {*}[replica::suite_options]}
    if {$options(only) ne ""} {lappend command --only $options(only)}
    set run($name) [dict create tree $tree slot $slot started [clock milliseconds] passed {} failed {} \
        skipped {} done 0 ended {}]
    open_session $tree tests/test_helper.tcl $command \
        [list read_main_line $name] [list end_file $name $limit] $limit
}

# The suite prints one line per event; the text of a failure goes on over further lines.
proc read_main_line {name line} {
    global run
    set open ""
    if {[regexp {^\[ok\]: (.*) \(\d+ ms\)$} $line -> case]} {
        dict lappend run($name) passed $case
    } elseif {[regexp {^\[err\]: (.*)$} $line -> text] || [regexp {^\[exception\]: (.*)$} $line -> text]} {
        dict lappend run($name) failed $text
        set open failed
    } elseif {[regexp {^\[(skip|ignore)\]: (.*)$} $line -> why case]} {
        dict lappend run($name) skipped $case
    } elseif {[regexp {^\[\d+/\d+ done\]: } $line]} {
        dict set run($name) done 1
    } elseif {[string match {\[*TIMEOUT*} $line]} {
        dict set run($name) ended "no progress for too long"
    } elseif {[dict exists $run($name) open] && [dict get $run($name) open] eq "failed"
            && ![string match {\[*\]: *} $line] && $line ne ""} {
        set failures [dict get $run($name) failed]
        dict set run($name) failed [lreplace $failures end end "[lindex $failures end]\n    $line"]
        set open failed
    }
    dict set run($name) open $open
}

proc end_file {name limit reason} {
    global run results free_slots running
    set state $run($name)
    if {$reason eq ""} {set reason [dict get $state ended]}
    if {$limit} {
        dict set results $name $state
    } else {
        set result [close_result $name $state $reason \
            [expr {[dict get $state done] ? "" : "the file did not run to its end"}]]
        dict set results $name $result
        keep_wanted [dict get $state tree] $result
    }
    file delete -force [dict get $state tree]
    lappend free_slots [dict get $state slot]
    start_next $limit
    incr running -1
}

# Where the tree of a finished run can be looked at.
proc kept_tree {tree} {
    global work
    file join $work logs [file tail $tree]
}

# Copies the tree there if one of the run's files failed, or all are to be kept.
proc keep_wanted {tree args} {
    global options
    set failed 0
    foreach result $args {incr failed [llength [dict get $result failed]]}
    if {!$failed && !$options(keep)} return
    set kept [kept_tree $tree]
    file mkdir [file dirname $kept]
    file delete -force $kept
    exec cp -r $tree $kept
}

# The result of a finished file. A file of which no case ran has not passed, but for files that run whole: a
# few of the suite hold no case, or none for this machine.
proc close_result {file state reason not_done} {
    global options
    dict with state {
        foreach problem [list $reason $not_done] {
            if {$problem ne ""} {lappend failed $problem}
        }
        if {![llength $passed] && ![llength $failed] && !$options(whole)} {
            lappend failed "no case of this file ran"
        }
        set seconds [expr {([clock milliseconds] - $started) / 1000}]
        if {[llength $failed]} {
            lset failed end "[lindex $failed end]\n    logs: [kept_tree $tree]"
        }
        print_row $file [llength $passed] [llength $failed] [llength $skipped] $seconds
        flush stdout
        return [dict create passed $passed failed $failed skipped $skipped seconds $seconds]
    }
}

# ---------------------------------------------------------------- the Sentinel and the Cluster suite

# The files of such a suite share a run, as its instances start once and one file finds them as the last one left
# them. The Cluster suite, which mostly waits, goes in as many runs side by side as there are jobs, with its files dealt
# out in turn. A limit as in run_main.
proc run_shared {suite files cut {limit 0}} {
    global options shared_results sharing
    set shared_results [dict create]
    set sharing [expr {$suite eq "cluster" ? min($options(jobs), [llength $files]) : 1}]
    for {set slot 0; set slots $sharing} {$slot < $slots} {incr slot} {
        set dealt {}
        for {set i $slot} {$i < [llength $files]} {incr i $slots} {lappend dealt [lindex $files $i]}
        start_shared $suite $slot $dealt $cut $limit
    }
    while {$sharing > 0} {vwait sharing}
    return [concat {*}[lmap file $files {list $file [dict get $shared_results $file]}]]
}

proc start_shared {suite slot files cut limit} {
    global options run shared isolated
    set tree [make_tree [string map {/ -} [lindex $files 0]]]
    if {$suite eq "sentinel" && !$isolated} {monitor_loopback_only $tree}
    if {$suite eq "cluster"} {set_first_port $tree [expr {$options(baseport) + 500 * $slot}]}
    set command {--dont-clean}
    if {$options(tls)} {lappend command --tls}
    foreach file $files {
        {*}$cut $tree $file
        lappend command --single /[file tail $file].tcl
        set run($file) [dict create tree $tree started [clock milliseconds] passed {} failed {} skipped {} open {}]
    }
    set shared($tree) [dict create suite $suite files $files file {} limit $limit]
    open_session $tree tests/$suite/run.tcl $command [list read_shared_line $tree] [list end_shared $tree] $limit
}

# The suite's own ports, with the cluster buses 10,000 above, lie among those the system gives to outgoing connections,
# any of which may hold the port of a server that is to start again.
proc set_first_port {tree port} {
    set path [file join $tree tests instances.tcl]
    set script [cases::read_script $path]
    if {![regsub {(set ::redis_base_port) \d+} $script "\\1 $port" script]} {error "$path sets no ::redis_base_port"}
    cases::write_script $path $script
}

# The suite's Sentinels monitor a placeholder at 10.0.0.1, which may be a real host outside a network namespace.
proc monitor_loopback_only {tree} {
    set path [file join $tree tests sentinel tests includes sentinel.conf]
    cases::write_script $path [string map {{10.0.0.1 30000} {127.0.0.1 29999}} [cases::read_script $path]]
}

# What a case prints stands between its name and its verdict, on as many lines as it likes.
proc read_shared_line {tree line} {
    global run shared
    if {[regexp {^Testing unit: (.*)\.tcl$} $line -> unit]} {
        close_shared_file $tree ""
        set file [dict get $shared($tree) suite]/$unit
        dict set shared($tree) file $file
        dict set run($file) started [clock milliseconds]
        return
    }
    if {$line eq "Cleaning up..."} {close_shared_file $tree ""}
    set file [dict get $shared($tree) file]
    if {$file eq ""} return
    if {[regexp {^\d\d:\d\d:\d\d> (.*)$} $line -> line]} {
        if {![regexp {^(.*?): (OK|SKIPPED|FAILED.*)$} $line -> name line]} {regexp {^(.*?): (.*)$} $line -> name line}
        dict set run($file) open $name
    }
    set name [dict get $run($file) open]
    if {$name ne "" && [regexp {(OK|SKIPPED|FAILED: .*)$} $line verdict]} {
        switch $verdict {
            OK {dict lappend run($file) passed $name}
            SKIPPED {dict lappend run($file) skipped $name}
            default {dict lappend run($file) failed "$name: $verdict"}
        }
        dict set run($file) open ""
    } elseif {[regexp {^(FAILED: caught|ERROR:|WARNING: Aborting|>>>>>>>>)} $line]} {
        dict lappend run($file) failed $line
    }
}

# The file that ran until now has its result.
proc close_shared_file {tree reason} {
    global shared
    set file [dict get $shared($tree) file]
    dict set shared($tree) file ""
    if {$file ne ""} {set_shared_result $tree $file $reason ""}
}

proc set_shared_result {tree file reason not_done} {
    global run shared shared_results
    set state $run($file)
    if {![dict get $shared($tree) limit]} {set state [close_result $file $state $reason $not_done]}
    dict set shared_results $file $state
}

proc end_shared {tree reason} {
    global shared shared_results sharing
    close_shared_file $tree $reason
    set files [dict get $shared($tree) files]
    foreach file $files {
        if {![dict exists $shared_results $file]} {set_shared_result $tree $file $reason "the file did not run"}
    }
    if {![dict get $shared($tree) limit]} {
        keep_wanted $tree {*}[lmap file $files {dict get $shared_results $file}]
    }
    incr sharing -1
}

# ---------------------------------------------------------------- processes

# Runs a Tcl script of the suite in a session of its own, hands each line to `on_line` and the reason of a bad
# end, or nothing, to `on_end`. All that is left of the session is ended, after `limit` seconds unless that is 0.
proc open_session {tree script command on_line on_end limit} {
    global trees silence_limit
    set here [pwd]
    cd $tree
    set channel [open [list |setsid [info nameofexecutable] $script {*}$command </dev/null 2>@1] r]
    cd $here
    set session [pid $channel]
    set log [open [file join $trees sessions] a]
    puts $log $session
    close $log
    fconfigure $channel -blocking 0 -encoding utf-8
    set copy [open [file join $tree output.txt] w]
    fconfigure $copy -encoding utf-8
    if {$limit} {
        set alarm [after [expr {$limit * 1000}] [list end_session $session]]
        set on_end [list after_try $alarm $on_end]
    }
    set alarm [after [expr {$silence_limit * 1000}] [list end_session $session]]
    fileevent $channel readable [list read_session $channel $copy $session $alarm $on_line $on_end]
}

proc after_try {alarm on_end reason} {
    after cancel $alarm
    {*}$on_end $reason
}

proc read_session {channel copy session alarm on_line on_end} {
    global options silence_limit
    while {[gets $channel line] >= 0} {
        puts $copy $line
        if {$options(verbose)} {puts $line; flush stdout}
        {*}$on_line [regsub -all {\x1b\[[0-9;]*m} $line {}]
    }
    after cancel $alarm
    if {![eof $channel]} {
        set alarm [after [expr {$silence_limit * 1000}] [list end_session $session]]
        fileevent $channel readable [list read_session $channel $copy $session $alarm $on_line $on_end]
        return
    }
    close $copy
    fconfigure $channel -blocking 1
    set reason ""
    if {[catch {close $channel} message details]} {
        set code [dict get $details -errorcode]
        if {[lindex $code 0] eq "CHILDKILLED"} {set reason "the suite was ended: $message"}
    }
    end_session $session
    {*}$on_end $reason
}

proc end_session {session} {
    catch {
        foreach pid [exec ps -o pid= -s $session] {
            catch {exec kill -KILL $pid}
        }
    }
}
