#!/usr/bin/env bash
# Prints the suites that the changes since BASE can affect, committed or not, one on each line.
# Usage: changed-suites.sh [BASE]. The default is the branch's upstream, or else main.
set -euo pipefail

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

default_base() {
    git rev-parse --abbrev-ref '@{upstream}' 2>/dev/null || echo main
}

base=${1:-$(default_base)}
if ! fork=$(git merge-base --end-of-options "$base" HEAD 2>/dev/null); then
    printf "Git finds no commit that '%s' and HEAD have in common. Name the base: gantry test --changed BASE\n" "$base" >&2
    exit 2
fi

mapfile -t rules < <(grep -v '^\(#\|$\)' scripts/suites-by-path.txt)
mapfile -t suites < <(awk '/^[a-z]/ { print $1 }' scripts/suites.txt)
declare -A selected=()

select_for() {
    local file=$1 rule names name
    for rule in "${rules[@]}"; do
        # shellcheck disable=SC2053 # The first word is a pattern.
        if [[ $file == ${rule%% *} ]]; then break; fi
    done
    read -r _ names <<<"$rule"
    if [[ $file == */src/test/*.java && -f $file ]]; then
        names+=" $(sed -n 's/@Tag("docker")/@Tag("engines")/; s/.*@Tag("\([a-z0-9-]*\)").*/\1/p; s/.*@Fuzzing.*/fuzz/p' -- "$file")"
    fi
    for name in $names; do selected[$name]=yes; done
}

while [ -z "${selected[all]:-}" ] && IFS= read -r -d '' file; do
    select_for "$file"
done < <(git diff -z --name-only --no-renames "$fork" -- && git ls-files -z --others --exclude-standard)

# The default suite includes the quick tests.
if [[ -n ${selected[quick]:-} && -z ${selected[default]:-}${selected[all]:-} ]]; then echo quick; fi
for suite in "${suites[@]}"; do
    if [ -n "${selected[$suite]:-}${selected[all]:-}" ]; then echo "$suite"; fi
done
