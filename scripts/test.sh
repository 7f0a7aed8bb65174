#!/usr/bin/env bash
# Prepares the machine and runs the tests; "./gantry test" calls it with a JDK in JAVA_HOME.
# Usage: test.sh [--quick] [--module DIRECTORY] [--changed [BASE]] [--suite NAME]... [--full] [MAVEN_OPTION...]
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

add_changed_suites() {
    local changed
    changed=$(scripts/changed-suites.sh "$@")
    printf 'The changes can affect: %s\n' "$(xargs <<<"${changed:-no suite}")"
    if [ -n "$changed" ]; then mapfile -t -O "${#suites[@]}" suites <<<"$changed"; fi
}

# Selects the quick tests of one module. Maven builds the modules below it, but finds no test in them.
add_module() {
    local module=${1%/} classes
    if [ ! -f "$module/pom.xml" ] || [ ! -d "$module/src/test/java" ]; then
        printf "There is no module '%s' with tests. The modules are: %s\n" "$1" \
            "$(printf '%s\n' {.,control-plane}/*/src/test/java | sed 's,^\./,,; s,/src/.*,,' | xargs)" >&2
        exit 2
    fi
    classes=$(find "$module/src/test/java" -name '*Test.java' -printf '%P,')
    maven_options+=(-pl "$module" -am "-Dtest=$classes" -Dsurefire.failIfNoSpecifiedTests=false)
    suites+=(quick)
}

# Sets suites and maven_options.
parse_arguments() {
    local fallback=(default)
    suites=()
    maven_options=()
    while [ "$#" -gt 0 ]; do
        case $1 in
            --quick) suites+=(quick) ;;
            --module=*) add_module "${1#*=}" ;;
            --module)
                add_module "${2:-}"
                shift
                ;;
            --changed=*)
                fallback=()
                add_changed_suites "${1#*=}"
                ;;
            --changed)
                fallback=()
                if [[ ${2:--} == -* ]]; then
                    add_changed_suites
                else
                    add_changed_suites "$2"
                    shift
                fi
                ;;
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
    if [ "${#suites[@]}" -eq 0 ]; then suites=("${fallback[@]}"); fi
    mapfile -t suites < <(printf '%s\n' "${suites[@]}" | awk 'NF && !seen[$0]++')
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

print_slowest_classes() {
    echo 'The slowest classes:'
    find ./*/target control-plane/*/target -path '*-reports/TEST-*.xml' -exec grep -h -m1 '<testsuite ' {} + |
        sed -E 's/.* name="([^"]*)" time="([^"]*)".*/\2 \1/' |
        LC_ALL=C sort -rn | LC_ALL=C awk 'NR <= 10 { printf "%7.1f s  %s\n", $1, $2 }'
}

# run_maven PHASE OPTION...: builds and runs the tests that the options select, and checks that none was skipped.
run_maven() {
    local status=0
    rm -rf -- {.,control-plane}/*/target/{surefire,failsafe}-reports
    env -u GANTRY_HOME AWS_EC2_METADATA_DISABLED=true \
        mvn -B -T2 -Dspotless.check.skip "$@" "${maven_options[@]}" || status=$?
    print_slowest_classes || true
    check_skips || status=1
    return "$status"
}

run_default_suite() {
    local log=$GANTRY_HOME/logs/analysis.log analysis status=0
    # Static analysis takes several times as long as compiling, so it uses the CPU time that the tests leave.
    setpriv --pdeathsig TERM nice -n 19 mvn -B -Panalysis -pl analysis -am test-compile "${maven_options[@]}" >"$log" 2>&1 &
    analysis=$!
    run_maven verify || status=$?
    if wait "$analysis"; then
        echo 'The format check, Error Prone and NullAway passed'
    else
        cat -- "$log" >&2
        echo 'The format check, Error Prone or NullAway failed' >&2
        status=1
    fi
    return "$status"
}

# Runs the default suite's tests that need no container engine and no packaged program, and do not wait in real time.
run_quick_tests() {
    install_postgresql
    run_maven test -Dexec.skip '-DexcludedGroups=docker | not-quick'
}

run_named_suite() {
    local seed
    seed=$(date +%s)
    printf 'Fresh seeds start at %d; -Dgantry.seed=%d repeats them.\n' "$seed" "$seed"
    run_maven verify "-Dgroups=$1" -Dtest.jit=-XX:+TieredCompilation -Dgantry.system=full -Dgantry.fuzz=100 "-Dgantry.seed=$seed"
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
    elif [ "$suite" = quick ]; then
        run_quick_tests || suite_status=$?
    else
        run_named_suite "$suite" || suite_status=$?
    fi
    results+=("Suite $suite ended with $suite_status after $((SECONDS - started)) s")
    if [ "$suite_status" -ne 0 ]; then status=$suite_status; fi
done
if [ "${#suites[@]}" -gt 1 ]; then printf '%s\n' "${results[@]}"; fi
printf 'Tests ended with %d after %d s\n' "$status" "$SECONDS"
exit "$status"
