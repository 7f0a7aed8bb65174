#!/usr/bin/env bash
# Builds an earlier release from the repository's history, once, for the upgrade tests.
# Usage: build-old-release.sh RELEASE DIRECTORY, with JDK 25 in JAVA_HOME. The result is the release's
# launcher script, DIRECTORY/gantry, and its program, DIRECTORY/distribution.
set -euo pipefail

release=${1:?Usage: build-old-release.sh RELEASE DIRECTORY}
target=${2:?Usage: build-old-release.sh RELEASE DIRECTORY}
case $release in
    0.1.0) commit=b6f47ad1064df0c833055f7899572c3e161979e5 ;;
    0.2.0) commit=aa3c737a3901253b4ca51e9706da9708e0b3bfdc ;;
    0.3.0) commit=d275ba15d7ce971720d4860dbfebf698451376da ;;
    0.4.0) commit=4dcff8aa335cceb22550358b2cdba9f1d7bdac0a ;;
    *)
        printf 'There is no release %s.\n' "$release" >&2
        exit 2
        ;;
esac
repository=$(dirname -- "${BASH_SOURCE[0]}")/..

if [ -x "$target/gantry" ]; then exit; fi
if ! git -C "$repository" cat-file -e "$commit^{commit}" 2>/dev/null; then
    printf '%s\n' "Release $release is commit $commit, which is not in this copy of the sources." \
        'Use a clone with the whole history; "git fetch --unshallow" completes a shallow one.' >&2
    exit 1
fi

mkdir -p -- "$target"
sources=$(mktemp -d -- "$target/sources.XXXXXX")
trap 'rm -rf -- "$sources"' EXIT
git -C "$repository" archive "$commit" | tar -x -C "$sources"
# Static analysis takes most of the build's time and does not change the program.
sed -i -e '/-Xplugin:ErrorProne/d' -e '/<annotationProcessorPaths>/,/<\/annotationProcessorPaths>/d' "$sources/pom.xml"
mvn -B -f "$sources/pom.xml" -Dmaven.test.skip -Dspotless.check.skip package
rm -rf -- "$target/distribution"
mv -- "$sources/deploy/target/gantry" "$target/distribution"
mv -- "$sources/gantry" "$target/gantry"
