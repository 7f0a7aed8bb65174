#!/usr/bin/env bash
# Builds the console into console/target/classes. Without Node.js or its registry, that stays empty.
set -euo pipefail

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/console.sh
. scripts/console.sh

rm -rf console/target/classes
mkdir -p console/target/classes
if has_node && install_console_modules build; then
    cd console
    exec npm run build
fi
echo 'Building without the console: it needs Node.js 26 or later, npm, and the npm registry.' >&2
