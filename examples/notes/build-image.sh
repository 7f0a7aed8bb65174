#!/usr/bin/env bash
# Builds the image gantry-notes:latest from this machine's Node.js, where no registry has the Dockerfile's base.
set -euo pipefail
root=$(mktemp -d)
trap 'rm -rf -- "$root"' EXIT
mkdir "$root/app"
cp -- "$(dirname -- "$0")"/{package.json,package-lock.json,server.js} "$root/app"
npm ci --prefix "$root/app" --ignore-scripts --no-audit --silent
node=$(node -p process.execPath)
{ echo "$node" && ldd "$node" | grep -o '/[^ ]*'; } | xargs cp -L --parents -t "$root"
# Debian keeps some built-in modules outside the program.
if [ -d /usr/share/nodejs ]; then cp -R --parents /usr/share/nodejs "$root"; fi
tar -C "$root" --mode=a+rX -c . | docker import -c 'USER 1000' -c "CMD [\"$node\", \"/app/server.js\"]" - gantry-notes:latest
