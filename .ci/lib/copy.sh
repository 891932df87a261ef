# shellcheck shell=bash
# Copies of the working tree.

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
