# shellcheck shell=sh disable=SC2154
# Lets scripts/test --all and --long continue an earlier run. Sourced by scripts/test, which provides `root`, `sources` and `reports`.
# A lab puts the reports of a class into a directory of that name, and adds the file `passed` unless it failed or was wholly skipped.
# Those directories are kept while the inputs of the class stay the same, so the totals always cover all classes.

# digest_sources [FIND-TEST...]: a digest of the names and contents of the project's files that pass the tests.
digest_sources() {
    find . \( -name .git -o -name target -o -path './dist*' \) -prune -o -type f "$@" -print0 | LC_ALL=C sort -z |
        xargs -0 sha256sum | sha256sum
}

# forget_outdated_results: removes everything from the reports but the results of classes that passed with today's inputs.
# Those are the program, the scripts and fixtures, the variables, the class's source, and the classes and pages that it names.
forget_outdated_results() {
    # shellcheck disable=SC2046
    set -- $(find "$sources" -name '*IT.java' | sed 's|.*/||; s|\.java$||')
    build=$(digest_sources ! -name '*IT.java' ! -name '*Test.java' ! -name '*.md' ! -path './docs/*' ! -path '*/tests/bench/*' \
        ! -name durations.txt ! -name expected-skips.txt)
    variables=$(env | grep -E '^(FASTDP_(E2E_|CNI_PLUGINS|JAVA_HOME)|JAVA_HOME)' | sort)
    mkdir -p "$reports/inputs"
    for class; do
        inputs=$(grep -owE '[A-Z][A-Za-z0-9]*IT|docs/[a-z0-9/-]*\.md' "$(source_of "$class")" | sort -u | while read -r name; do
            case $name in *.md) cat "$name" ;; *) cat "$(source_of "$name")" ;; esac 2>/dev/null || :
        done | sha256sum)
        echo "$build $variables $inputs" >"$reports/inputs/$class.new"
    done
    find "$reports" -type d -name '*IT' -prune | while read -r result; do
        inputs=$reports/inputs/${result##*/}
        if [ ! -e "$result/passed" ] || ! cmp -s "$inputs" "$inputs.new"; then rm -rf "$result"; fi
    done
    for class; do mv "$reports/inputs/$class.new" "$reports/inputs/$class"; done
    rm -rf "$reports/broken" "$reports/skipped" "$reports/provided"
    kept=$(find "$reports" -name passed | wc -l)
    [ "$kept" -eq 0 ] || echo "keeping the results of $kept units that have passed on this build; delete ${reports#"$root"/} to repeat them"
}

# The unit tests read nearly every file, so their results are kept only while no file changes.
unit_reports=target/unit-all
unit_results_are_kept() {
    unit_inputs="$(digest_sources) ${JAVA_HOME-}"
    [ "$(cat "$unit_reports/inputs" 2>/dev/null)" != "$unit_inputs" ] || return 0
    rm -rf "$unit_reports"
    return 1
}

keep_unit_results() {
    mkdir -p "$unit_reports"
    for each in $(in_modules target/unchecked/surefire-reports); do cp "$each"/TEST-*.xml "$unit_reports"; done
    echo "$unit_inputs" >"$unit_reports/inputs"
}
