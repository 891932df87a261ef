# shellcheck shell=bash disable=SC2154 # the caller sets work, a temporary folder, and outcome, which says what to do after a failure
# The steps of a long script.

# Runs a command, and shows its output only if it fails.
step() {
  printf 'ci: %4d s  %s\n' "$SECONDS" "$1"
  current=$1
  ("${@:2}") >"$work/log" 2>&1 8>&-
  current=
}

clean_up() {
  if [[ -n ${current:-} ]]; then
    tail -n 80 "$work/log" >&2
    echo "ci: $current has failed. $outcome" >&2
  fi
  rm -rf "$work" "$@"
}
