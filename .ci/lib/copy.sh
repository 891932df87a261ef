# shellcheck shell=bash
# Copies of the working tree, and assertions on the scripts that run in them.

# Goes into a copy of the files that match the pathspecs, or of all. It is removed when the script ends.
enter_copy() {
  copy=$(mktemp -d)
  trap 'rm -rf "$copy"' EXIT
  git ls-files -z --cached --others --exclude-standard -- "$@" | tar -c --null --files-from=- --ignore-failed-read | tar -x -C "$copy"
  cd "$copy" || exit
}

commit_copy() {
  git init -q
  git add .
  git -c user.name=test -c user.email=test@example.com -c commit.gpgSign=false -c gc.auto=0 commit -q -m copy
}

restore_copy() {
  git checkout -q .
  git clean -q -d --force
}

# Runs the command $3..., whose status must match the pattern $1, and whose whole output the pattern $2. Sets printed to the output.
expect_of() {
  local status=0
  printed=$("${@:3}" 2>&1) || status=$?
  # shellcheck disable=SC2053 # patterns
  [[ $status == $1 && $printed == $2 ]] || fail "'${*:3}' should end with $1 and print '$2', but it ended with $status and printed: $printed"
}

refuses() {
  expect_of '[!0]*' "*$1*" "${@:2}"
}
