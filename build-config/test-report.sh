# Summarizes the reports of surefire and failsafe.

readonly SLOWEST_CLASSES=20

reports() {
  local module report
  for module in $(modules); do
    for report in "$root/$module"/target/{surefire,failsafe}-reports/TEST-*.xml; do
      [ ! -f "$report" ] || printf '%s\n' "$report"
    done
  done
}

# Sums the reports, names what failed, and ends with one line of counts.
# Takes Maven's exit code, the seconds spent on installing tools, and the seconds that Maven ran.
count_tests() {
  local maven_rc=$1 report tests failed skipped seconds times='' all=0 all_failed=0 all_skipped=0 bad=()
  while IFS= read -r report; do
    read -r tests failed skipped seconds < <(report_counts "$report")
    all=$((all + tests)) all_failed=$((all_failed + failed)) all_skipped=$((all_skipped + skipped))
    [ "$failed" -eq 0 ] || bad+=("$report")
    times+="$seconds ${report#"$root"/}"$'\n'
  done < <(reports)
  [ -z "$times" ] || printf '%s' "$times" | print_times "$2" "$3" >&2
  for report in ${bad[@]+"${bad[@]}"}; do
    say "failed: $(basename -- "$report" .xml), see $report"
    report_reasons "$report" >&2
  done
  [ "$maven_rc" -eq 0 ] || say "the build itself failed (Maven's exit code $maven_rc); see above"
  [ "$all" -gt 0 ] || say "no test was run"
  printf '%d passed, %d failed, %d skipped\n' $((all - all_failed - all_skipped)) "$all_failed" "$all_skipped"
  [ "$maven_rc" -eq 0 ] && [ "$all_failed" -eq 0 ] && [ "$all" -gt 0 ]
}

# Reads "seconds report" lines. Classes run side by side, so their sums can exceed Maven's time.
print_times() {
  LC_ALL=C sort -rn | LC_ALL=C awk -v install="$1" -v maven="$2" -v slowest="$SLOWEST_CLASSES" '
    function row(seconds, title) { printf "%5d:%02d  %s\n", seconds / 60, seconds % 60, title }
    NR == 1 { print "Slowest classes:" }
    {
      if ($2 ~ /failsafe-reports/) integration += $1; else unit += $1
      name = $2; sub(/\.xml$/, "", name); sub(/\/target\/.*[-.]/, " ", name)
      if (NR <= slowest) row($1, name)
    }
    END {
      print "Time per phase:"
      row(install, "installing tools")
      row(maven, "Maven: compiling, checks and tests")
      row(unit, "  sum of the unit test classes")
      row(integration, "  sum of the integration test classes")
    }'
}

# "tests failed skipped seconds" of one report; its root element has them as attributes.
report_counts() {
  LC_ALL=C awk '
    function attribute(name, text) {
      return match($0, "[ \t]" name "=\"[0-9.]+\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : 0
    }
    /<testsuites?[ >]/ { inside = 1 }
    inside {
      tests += attribute("tests"); failed += attribute("failures") + attribute("errors"); skipped += attribute("skipped")
      seconds += attribute("time")
    }
    inside && />/ { exit }
    END { print tests + 0, failed + 0, skipped + 0, seconds + 0 }
  ' "$1"
}

# Which tests of a report failed, and the first line of why.
report_reasons() {
  awk '
    /<testcase / { match($0, / name="[^"]*"/); name = substr($0, RSTART + 7, RLENGTH - 8) }
    /<(failure|error)[ >]/ {
      why = match($0, / message="[^"]*/) ? substr($0, RSTART + 10, RLENGTH - 10) : ""
      gsub(/&#10;/, " ", why); gsub(/&quot;/, "\"", why); gsub(/&lt;/, "<", why); gsub(/&gt;/, ">", why); gsub(/&amp;/, "\\&", why)
      print "  " name ": " substr(why, 1, 300)
    }
  ' "$1"
}

# tests/suites.txt, with the times of the suites that have just run.
table_with_measured_times() {
  local name tier seconds owners line
  while IFS= read -r line; do
    read -r name tier seconds owners <<< "$line"
    if [[ $name == *IT && $tier != soak ]]; then
      printf '%-22s %-5s %4d  %s\n' "$name" "$tier" "$(measured_seconds "$name" "$seconds")" "$owners"
    else
      printf '%s\n' "$line"
    fi
  done < "$root/tests/suites.txt"
}

# Takes a suite, and what to print if it has no report.
measured_seconds() {
  local report=("$root"/tests/target/failsafe-reports/TEST-*."$1".xml)
  if [ -f "${report[0]}" ]; then report_counts "${report[0]}" | LC_ALL=C awk '{ print int($4) + 1 }'; else echo "$2"; fi
}

# How many times longer than in the table the suites of the last run took. At least 1, because a suite that was skipped took no time.
slowness() {
  local name seconds
  awk '$2 == "short" || $2 == "long" { print $1, $3 }' "$root/tests/suites.txt" | while read -r name seconds; do
    echo "$seconds $(measured_seconds "$name" '')"
  done | LC_ALL=C awk 'NF == 2 { listed += $1; measured += $2 } END { print (measured > listed ? measured / listed : 1) }'
}
