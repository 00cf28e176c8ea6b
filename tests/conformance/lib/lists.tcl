# Which upstream files run (tests/conformance/files) and which do not (tests/conformance/omitted).

# Each of the two upstream projects has its own lists.
proc list_path {name} {
    global here options
    file join $here [expr {$options(valkey) ? "valkey" : ""}] $name
}

# The words of each line that has any, without comments.
proc read_rows {path} {
    lmap line [split [cases::read_script $path] \n] {
        set words [regexp -all -inline {\S+} [regsub {#.*} $line {}]]
        if {![llength $words]} continue
        set words
    }
}

proc listed_files {tiers} {
    set files {}
    foreach row [read_rows [list_path files]] {
        set names [lassign $row tier]
        if {$tier ni {extended slow large alone tls replica} || ![llength $names]} {give_up "files: expected extended, slow, large, alone, tls or replica and files, found: $row"}
        if {$tier in $tiers} {lappend files {*}$names}
    }
    return $files
}

# Read from the disk, because upstream's own list misses some of its files.
proc upstream_files {root} {
    set main [glob -tails -directory [file join $root tests] {{unit,integration}/*.tcl} {{unit,integration}/*/*.tcl}]
    concat [lmap path $main {file rootname $path}] [shared_files $root sentinel] [shared_files $root cluster]
}

# Prints each problem of the two lists and returns whether there is any.
proc check_lists {} {
    global source_folder
    set upstream [upstream_files $source_folder]
    set patterns [listed_files {extended slow large alone tls}]
    set problems {}
    foreach row [read_rows [list_path omitted]] {
        if {[llength $row] < 2} {lappend problems "$row is omitted without a reason"}
        lappend patterns [lindex $row 0]
    }
    set covered {}
    foreach pattern $patterns {
        set matches [lsearch -all -inline -glob $upstream $pattern]
        if {![llength $matches]} {lappend problems "$pattern is listed, but upstream has no such file"}
        foreach file $matches {dict incr covered $file}
    }
    foreach file $upstream {
        if {![dict exists $covered $file]} {
            lappend problems "$file is in neither [list_path files] nor [list_path omitted]"
        } elseif {[dict get $covered $file] > 1} {
            lappend problems "$file is listed more than once"
        }
    }
    foreach problem $problems {puts $problem}
    set failed [expr {[llength $problems] > 0}]
    puts "[expr {!$failed}] passed, $failed failed, 0 skipped"
    return $failed
}
