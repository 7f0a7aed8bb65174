# shellcheck shell=bash
# Prepares the build of the console. Source it from the repository's root.

# Whether npm and Node.js 26 or later are installed.
has_node() {
    command -v npm >/dev/null && node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null
}

# install_console_modules build|all: installs what the lock file names, unless it is installed.
install_console_modules() {
    local scope=$1 option=--omit=dev
    if [ "$scope" = all ]; then option=--include=dev; fi
    if cmp -s console/package-lock.json "console/node_modules/.lock-$scope"; then return; fi
    (cd console && npm ci "$option" --ignore-scripts --no-audit --no-fund) || return
    cp console/package-lock.json "console/node_modules/.lock-$scope"
    cp console/package-lock.json console/node_modules/.lock-build
}
