# shellcheck shell=bash
# Runs checks, keeps what each has taken and skipped in the directory $results, and prints the report at the end.

# Runs the check NAME, by the command in the further arguments. It leaves NAME.status with its exit status, seconds, and seconds of processor time.
run_check() {
  local name=$1 status=0 TIMEFORMAT='%0R %0U %0S' took user system
  shift
  echo "ci: $name"
  touch "$results/$name.started"
  # In a subshell, or the processor time would include that of the checks that end in the background meanwhile.
  (set +e; time CI_SKIPPED=$results/$name.skipped "$@" 2>&3 </dev/null) 3>&2 2>"$results/$name.time" || status=$?
  read -r took user system < <(tail -n 1 "$results/$name.time")
  # A program that a check runs may end with the same status as a check that is skipped.
  [[ $status != 77 || -s $results/$name.skipped ]] || status=1
  echo "$status $took $((user + system))" >"$results/$name.status"
  echo "ci: $name $(outcome_of "$name") after $took s"
}

# The next run of Maven overwrites the reports of classes that both run.
keep_test_reports() {
  reports_since "$results/$1.started" | xargs -r -d '\n' install -D -t "$results/tests/$1"
}

outcome_of() {
  local status=none
  [[ ! -f $results/$1.status ]] || read -r status _ <"$results/$1.status"
  case $status in
    0) echo passed ;;
    77) echo skipped ;;
    none) echo 'not run' ;;
    *) echo FAILED ;;
  esac
}

print_times() {
  local name took processor
  printf '\nci: the checks\n%9s %11s  %s\n' seconds processor check
  for name in "$@"; do
    took=- processor=-
    [[ ! -f $results/$name.status ]] || read -r _ took processor <"$results/$name.status"
    printf '%9s %11s  %-18s %s\n' "$took" "$processor" "$name" "$(outcome_of "$name")$(! contains "$name" "${background[@]}" || echo ', in the background')"
  done
}

# Prints the report on the named checks, and returns 1 unless each has passed or was skipped. If strict is set, none may have skipped anything.
report() {
  local name verdict=passed failed=()
  print_times "$@"
  for name in "$@"; do
    case $(outcome_of "$name") in
      FAILED) failed+=("$name") ;;
      'not run') echo "check $name: it did not run" >>"$results/skipped" && failed+=("$name") ;;
    esac
    [[ -z ${strict:-} || ! -s $results/$name.skipped ]] || contains "$name" "${failed[@]}" || failed+=("$name")
    [[ ! -s $results/$name.skipped ]] || sed "s/^/check $name: /" "$results/$name.skipped" >>"$results/skipped"
  done
  if [[ -d $results/tests ]]; then
    "$jdk/bin/java" .ci/TestReport.java "$results/tests" "$results/skipped" || failed+=("the report on the tests")
  fi
  [[ ${#failed[@]} -eq 0 ]] || verdict="FAILED (${failed[*]})"
  if [[ -s $results/skipped ]]; then
    printf '\nci: %s in %d s, and skipped:\n' "$verdict" "$SECONDS"
    sed 's/^/  /' "$results/skipped"
  else
    printf '\nci: %s in %d s, and skipped nothing\n' "$verdict" "$SECONDS"
  fi
  [[ ${#failed[@]} -eq 0 ]]
}
