#!/usr/bin/env bash
# Prepares the machine and runs the tests; "./gantry test" calls it with a JDK in JAVA_HOME.
# Usage: test.sh [--full] [MAVEN_OPTION...]
set -euo pipefail

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
mkdir -p -- "$GANTRY_HOME/logs"
# shellcheck source=scripts/machine.sh
. scripts/machine.sh
# shellcheck source=scripts/test-tools.sh
. scripts/test-tools.sh
# shellcheck source=scripts/console.sh
. scripts/console.sh

# Checks all shell scripts but those that are older than the check.
lint_scripts() {
    command -v shellcheck >/dev/null || return 0
    find scripts .ci ./*/src deploy/images deploy/package -name '*.sh' -print |
        sed 's,^\./,,' | grep -vxFf scripts/unchecked-scripts.txt | xargs shellcheck -x
}

# Checks the Python clients that are newer than the check.
lint_python() {
    require_commands pyflakes3:pyflakes3
    command -v pyflakes3 >/dev/null || return 0
    find deploy/src/test/clients -name '*.py' -print | grep -vxFf scripts/unchecked-scripts.txt | xargs pyflakes3
}

# Runs tsc on the console's source, and ESLint on its source and tests and on the CDK apps.
check_console() {
    # Playwright needs a later Node.js than the build, and than Debian 12 has.
    if ! has_node 20; then
        conda_install nodejs nodejs=22
        export PATH=$GANTRY_TEST_TOOLS/nodejs/bin:$PATH
    fi
    if has_node 18 && install_console_modules all; then
        (cd console && npm run check)
        console/node_modules/.bin/eslint -c console/eslint.config.js deploy/src/test/cdk/*.js examples/cdk/*.js
    else
        setup_failed 'Checking the console needs Node.js 18 or later, npm, and the npm registry.'
    fi
}

# Lists the skipped tests that are not expected to be skipped. In CI they fail the run.
check_skips() {
    local unexpected
    unexpected=$(find ./*/target -path '*-reports/TEST-*.xml' -exec grep -h -B1 '<skipped' {} + |
        sed -n 's/.*<testcase name="\([^"([]*\)[^"]*" classname="[^"]*\.\([^".]*\)".*/\2#\1/p' |
        sort -u | grep -vxFf scripts/expected-skips.txt || true)
    if [ -n "$unexpected" ]; then
        printf 'Skipped unexpectedly:\n%s\n' "$unexpected" >&2
        [ -z "${CI:-}" ]
    fi
}

options=()
require_engine
install_clients
if [ "${1:-}" = --full ]; then
    shift
    install_full_tools
    seed=$(date +%s)
    printf 'Fresh seeds start at %d; -Dgantry.seed=%d repeats them.\n' "$seed" "$seed"
    options=(-Dtest.jit=-XX:+TieredCompilation -DexcludedGroups=none -Dgantry.system=full '-Dgantry.mutants=.*' -Dgantry.fuzz=200000 "-Dgantry.seed=$seed")
fi
lint_scripts
lint_python
check_console
start_dockerd

# Static analysis takes several times as long as compiling, so it uses the CPU time that the tests leave.
analysis_log=$GANTRY_HOME/logs/analysis.log
setpriv --pdeathsig TERM nice -n 19 mvn -B -Panalysis test-compile "$@" >"$analysis_log" 2>&1 &
analysis=$!

status=0
rm -rf -- ./*/target/surefire-reports ./*/target/failsafe-reports
env -u GANTRY_HOME AWS_EC2_METADATA_DISABLED=true mvn -B -T2 -Dspotless.check.skip verify "${options[@]}" "$@" || status=$?
check_skips || status=1
if wait "$analysis"; then
    echo 'The format check, Error Prone and NullAway passed'
else
    cat -- "$analysis_log" >&2
    echo 'The format check, Error Prone or NullAway failed' >&2
    status=1
fi
printf 'Tests ended with %d after %d s\n' "$status" "$SECONDS"
exit "$status"
