#!/usr/bin/env bash
# Copies the manual into a package's directory, with deploy/README.md as its README: manual.sh TARGET
set -euo pipefail

target=$(realpath -- "$1")
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/../.."

# Prints a page of docs. A link to a file that only the source tree has becomes its path.
rewrite_links() {
    local text link label path
    text=$(<"$1")
    while IFS= read -r link; do
        label=${link%%]*} label=${label#[}
        path=${link#*]\(}
        path=$(realpath -m --relative-to=. -- "${1%/*}/${path%)}")
        case $path in
            docs/* | CHANGELOG.md | deploy/README.md* | examples/experiments* | examples/terraform/https*) ;;
            "${label//\`/}") text=${text//"$link"/"$label (in the source tree)"} ;;
            *) text=${text//"$link"/"$label (see \`$path\` in the source tree)"} ;;
        esac
    done < <(grep -o '\[[^][]*](\.\./[^)]*)' -- "$1")
    printf '%s\n' "${text//..\/deploy\/README.md/../README.md}"
}

sed 's|](\.\./docs/|](docs/|g' deploy/README.md >"$target/README.md"
sed 's|](deploy/README.md|](README.md|g' CHANGELOG.md >"$target/CHANGELOG.md"
cp -R --parents --no-preserve=mode -- docs examples/experiments examples/terraform/https "$target"
find docs -name '*.md' | while IFS= read -r page; do
    rewrite_links "$page" >"$target/$page"
done
