#!/usr/bin/env bash
# Prepares the machine and runs the tests; "./gantry test" calls it with a JDK in JAVA_HOME.
# Usage: test.sh [--suite NAME]... [--full] [MAVEN_OPTION...]
set -euo pipefail

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
mkdir -p -- "$GANTRY_HOME/logs"
# shellcheck source=scripts/machine.sh
. scripts/machine.sh
# shellcheck source=scripts/console.sh
. scripts/console.sh
# shellcheck source=scripts/test-tools.sh
. scripts/test-tools.sh

all_suites() {
    awk '/^[a-z]/ { print $1 }' scripts/suites.txt
}

add_suite() {
    if ! all_suites | grep -xF -- "$1" >/dev/null; then
        printf "There is no test suite '%s'. The suites are: %s\n" "$1" "$(all_suites | xargs)" >&2
        exit 2
    fi
    suites+=("$1")
}

# Sets suites and maven_options.
parse_arguments() {
    suites=()
    maven_options=()
    while [ "$#" -gt 0 ]; do
        case $1 in
            --full) mapfile -t suites < <(all_suites) ;;
            --suite=*) add_suite "${1#*=}" ;;
            --suite)
                add_suite "${2:-}"
                shift
                ;;
            *) maven_options+=("$1") ;;
        esac
        shift
    done
    if [ "${#suites[@]}" -eq 0 ]; then suites=(default); fi
}

prepare_suite() {
    local tool tools
    tools=$(awk -v suite="$1" '$1 == suite { $1 = ""; print }' scripts/suites.txt)
    for tool in $tools; do "install_$tool"; done
    if [[ " $tools " == *' engine '* ]]; then start_dockerd; fi
}

# Checks all shell scripts but those that are older than the check.
lint_scripts() {
    require_commands shellcheck:shellcheck
    command -v shellcheck >/dev/null || return 0
    find scripts .ci ./*/src control-plane/*/src deploy/images deploy/package examples/notes/*.sh \( -name '*.sh' -o -path '*/debian/p*' \) -print |
        sed 's,^\./,,' | grep -vxFf scripts/unchecked-scripts.txt | xargs shellcheck -x
}

# Checks the Python clients that are newer than the check.
lint_python() {
    require_commands pyflakes3:pyflakes3
    command -v pyflakes3 >/dev/null || return 0
    find e2e/src/test/clients worker/src/test/clients -name '*.py' -print | grep -vxFf scripts/unchecked-scripts.txt | xargs pyflakes3
}

# Runs tsc on the console's source, and ESLint on its source and tests and on the CDK apps.
check_console() {
    [ -x console/node_modules/.bin/eslint ] || return 0
    (cd console && npm run check) || return
    console/node_modules/.bin/eslint -c console/eslint.config.js e2e/src/test/cdk/*.js examples/{cdk,notes}/*.js
}

# Lists the skipped tests that are not expected to be skipped. In CI they fail the run.
check_skips() {
    local unexpected
    unexpected=$(find ./*/target control-plane/*/target -path '*-reports/TEST-*.xml' -exec grep -h -B1 '<skipped' {} + |
        sed -n 's/.*<testcase name="\([^"([]*\)[^"]*" classname="[^"]*\.\([^".]*\)".*/\2#\1/p' |
        sort -u | grep -vxFf scripts/expected-skips.txt || true)
    if [ -n "$unexpected" ]; then
        printf 'Skipped unexpectedly:\n%s\n' "$unexpected" >&2
        [ -z "${CI:-}" ]
    fi
}

# Builds and runs the tests that the options select, and checks that none was skipped.
verify() {
    local status=0
    rm -rf -- {.,control-plane}/*/target/{surefire,failsafe}-reports
    env -u GANTRY_HOME AWS_EC2_METADATA_DISABLED=true \
        mvn -B -T2 -Dspotless.check.skip verify "$@" "${maven_options[@]}" || status=$?
    check_skips || status=1
    return "$status"
}

run_default_suite() {
    local log=$GANTRY_HOME/logs/analysis.log analysis status=0
    # Static analysis takes several times as long as compiling, so it uses the CPU time that the tests leave.
    setpriv --pdeathsig TERM nice -n 19 mvn -B -Panalysis -pl analysis -am test-compile "${maven_options[@]}" >"$log" 2>&1 &
    analysis=$!
    verify || status=$?
    if wait "$analysis"; then
        echo 'The format check, Error Prone and NullAway passed'
    else
        cat -- "$log" >&2
        echo 'The format check, Error Prone or NullAway failed' >&2
        status=1
    fi
    return "$status"
}

run_named_suite() {
    local seed
    seed=$(date +%s)
    printf 'Fresh seeds start at %d; -Dgantry.seed=%d repeats them.\n' "$seed" "$seed"
    verify "-Dgroups=$1" -Dtest.jit=-XX:+TieredCompilation -Dgantry.system=full -Dgantry.fuzz=100 "-Dgantry.seed=$seed"
}

parse_arguments "$@"
status=0
results=()
for suite in "${suites[@]}"; do
    started=$SECONDS
    suite_status=0
    prepare_suite "$suite"
    if [ "$suite" = default ]; then
        lint_scripts || suite_status=$?
        lint_python || suite_status=$?
        check_console || suite_status=$?
        run_default_suite || suite_status=$?
    else
        run_named_suite "$suite" || suite_status=$?
    fi
    results+=("Suite $suite ended with $suite_status after $((SECONDS - started)) s")
    if [ "$suite_status" -ne 0 ]; then status=$suite_status; fi
done
if [ "${#suites[@]}" -gt 1 ]; then printf '%s\n' "${results[@]}"; fi
printf 'Tests ended with %d after %d s\n' "$status" "$SECONDS"
exit "$status"
