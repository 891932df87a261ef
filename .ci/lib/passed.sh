# shellcheck shell=bash
# Reads and writes .ci/passed: for each check the digest of the inputs on which it last passed, or `failed`.
# Digests are of content and not of commits, so they hold after a rebase and in a shallow clone.

source .ci/lib/inputs.sh
passed=.ci/passed

# Writes the working tree, with the files that are not yet added, to the Git index $1. The repository's own index stays as it is.
take_snapshot() {
  cp -p "$(git rev-parse --git-path index)" "$1" && GIT_INDEX_FILE=$1 git add --all ||
    fail "Git cannot read the working tree, which tells what is outdated: run this in a clone"
}

# Prints the digest of the inputs of the check $2 in the snapshot $1. An input that matches no file has moved, and would never change again.
digest_of_inputs() {
  local listed inputs files
  listed=$(inputs_of "${@:2}" | sort -u) || exit
  mapfile -t inputs <<<"$listed"
  files=$(GIT_INDEX_FILE=$1 git -c core.quotePath=false ls-files --stage --error-unmatch -- "${inputs[@]}") ||
    fail "an input of the check '$2' matches no file: correct it in .ci/lib/inputs.sh"
  grep -v $'\t'"$passed\$" <<<"$files" | git hash-object --stdin
}

# Prints what is recorded for the check $2: that digest, and a second one if a release requires more of the check than a change does.
digest_of() {
  local digest
  digest=$(digest_of_inputs "$1" "$2") || exit
  ! contains "$2" "${packaging[@]}" released-tests || digest+=" $(digest_of_inputs "$1" "$2" release)" || exit
  echo "$digest"
}

is_recorded() {
  grep -qsxF "$1 $2" "$passed"
}

# Records $2 for the check $1.
record() {
  local lines
  lines=$(grep -sE '^[a-z-]+ [0-9a-z ]+$' "$passed" | grep -v "^$1 " || true)
  {
    echo '# The digest of the inputs on which each check last passed. Only .ci/run writes this file; after a conflict, take either side.'
    printf '%s\n' "$lines" "$1 $2" | sed '/^$/d' | LC_ALL=C sort
  } >"$passed"
}
