# shellcheck shell=bash
# Packs an engine with this machine's shell and C library into DIRECTORY/context.tar, and installs nothing.
# The engine comes from the distribution if that has the version, else from conda-forge.
# DIRECTORY/check.sh fails in the image unless its programs run.
#
# usage: assemble.sh DIRECTORY ENGINE VERSION
set -euo pipefail
shopt -s nullglob
umask 022
cd -- "$1"
engine=$2 version=$3
mkdir -p root/{etc,tmp,data} root/usr/{bin,sbin,lib/locale,lib64}
chmod 1777 root/tmp
for directory in bin sbin lib lib64; do ln -s "usr/$directory" "root/$directory"; done

fail() {
    echo "$1" >&2
    exit 1
}

# unpack DIRECTORY PACKAGE...
unpack() {
    local package
    apt-get -qq -o "APT::Sandbox::User=$(id -un)" download "${@:2}" || fail 'apt-get cannot download the packages; run "apt-get update".'
    for package in ./*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x -C "$1" --keep-directory-symlink --exclude=./usr/share/{doc,man,locale}
        rm -- "$package"
    done
}

# Prints packages, and for each that has no program of its own those that apt would install with it.
# Ubuntu's coreutils, for example, only depends on a package of links to one of two implementations.
with_providers() {
    local package
    mkdir probe
    for package; do
        echo "$package"
        unpack probe "$package"
        if [ -z "$(find probe -type f -path '*bin/*' -print -quit)" ]; then
            LC_ALL=C apt-get -s -o Dir::State::status=/dev/null --no-install-recommends install "$package" |
                sed -n 's/^Inst \([^ ]*\) .*/\1/p' | grep -vxE 'apt|dpkg|debconf|base-files|(lib)?perl.*'
        fi
        rm -rf probe/*
    done
    rmdir probe
}

# LLVM serves only PostgreSQL's optional JIT.
unpack_with_libraries() {
    local libraries
    mapfile -t libraries < <(apt-cache depends --important "$@" | grep -o 'Depends: z\?lib.*' | cut -d' ' -f2 |
        grep -v -e llvm -e perl | xargs apt-cache depends --important --recurse | grep '^z\?lib[^:]*$')
    unpack root "$@" "${libraries[@]}"
    rm -rf root/usr/lib/postgresql/*/lib/{llvmjit*,bitcode}
}

# from_maven DIRECTORY GROUP ARTIFACT VERSION: with its dependencies
from_maven() {
    echo "<project><modelVersion>4.0.0</modelVersion><groupId>image</groupId><artifactId>image</artifactId><version>1</version>
        <dependencies><dependency><groupId>$2</groupId><artifactId>$3</artifactId><version>$4</version></dependency></dependencies></project>" >pom.xml
    mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies -DincludeScope=runtime "-DoutputDirectory=$1" >maven.log 2>&1 || fail "$(cat maven.log)"
}

# The client compiles against the image's Node.js. Functions expect the SDK in their runtime.
from_npm() {
    local node=$PWD/root/opt/engine
    # Most of the build is the client's own curl, which only calls the runtime API. These shorten it.
    local -x CONFIG_SHELL=/bin/sh CFLAGS='-O0 -pipe' enable_dependency_tracking=no
    PATH=$node/bin:$PATH npm_config_nodedir=$node CPATH=$node/include npm install --prefix root/var/runtime --no-audit --no-fund --loglevel=error \
        aws-lambda-ric@4.0.2 @aws-sdk/lib-dynamodb \
        @aws-sdk/client-{auto-scaling,backup,cloudformation,cloudwatch,cloudwatch-logs,codedeploy,dynamodb,ec2,ecr,ecs,elastic-load-balancing-v2} \
        @aws-sdk/client-{eventbridge,iam,kms,lambda,rds,route-53,s3,secrets-manager,sfn,sns,sqs,ssm,sts} >/dev/null
    rm -rf root/var/runtime/node_modules/@{aws-sdk,smithy}/*/dist-types
    # Modules that are imported ignore NODE_PATH, and search the parents of /var/task.
    ln -s runtime/node_modules root/var/node_modules
}

# The program is where AWS's base images have it.
bootstrap() {
    printf '#!/bin/sh\n%s\n' "$1" >root/var/runtime/bootstrap
    chmod +x root/var/runtime/bootstrap
}

debian=() conda=() tools=()
case $engine in
    java) conda=("openjdk=${version%.al*}") tools=(mvn) ;;
    nodejs) conda=("nodejs=$version") tools=(cmake g++ make) ;;
    provided) ;;
    postgres) debian=("postgresql-$version" "postgresql-client-$version") conda=("postgresql=$version") ;;
    mariadb) debian=(mariadb-server mariadb-server-core mariadb-client-core mariadb-client) conda=() ;;
    mysql) debian=("mysql-server-core-$version" "mysql-client-core-$version" "mysql-server-$version") conda=("mysql-server=$version" "mysql-client=$version") ;;
    valkey) debian=(valkey-server valkey-tools) conda=("valkey-server=$version") ;;
    *) fail "An image of $engine cannot be built from packages. Name one in the setting engine-images." ;;
esac
for tool in "${tools[@]}"; do command -v "$tool" >/dev/null || fail "Building the image of $engine needs $tool."; done

command -v apt-get >/dev/null || fail 'Building an image needs Debian or Ubuntu.'
with_providers bash coreutils dash grep libc-bin sed util-linux >base.txt
mapfile -t base < <(sort -u base.txt - <<<tzdata)
offered=$(LC_ALL=C apt-cache policy "${debian[0]:-no-package}" | sed -n '3s/ *Candidate: \([0-9]*:\)\?//p')
if [[ $offered == "$version".* || $engine == provided ]]; then
    unpack_with_libraries "${base[@]}" "${debian[@]}"
elif [ ${#conda[@]} = 0 ]; then
    fail "This machine's packages have $engine ${offered:-in no version}, not $version."
elif command -v micromamba >/dev/null; then
    unpack_with_libraries "${base[@]}"
    micromamba create -q -y -p "$PWD/root/opt/engine" --relocate-prefix /opt/engine --always-copy \
        --override-channels -c conda-forge "${conda[@]}" >/dev/null
else
    fail "This machine's packages lack $engine $version. Name a version that they have, or install micromamba to take it from conda-forge."
fi

case $engine in
    postgres)
        mkdir locales
        unpack locales locales
        I18NPATH=$PWD/locales/usr/share/i18n localedef -i en_US -f UTF-8 "$PWD/root/usr/lib/locale/en_US.utf8"
        ;;
    java)
        from_maven root/var/runtime/lib com.amazonaws aws-lambda-java-runtime-interface-client 2.10.1
        bootstrap "exec java -XX:+IgnoreUnrecognizedVMOptions -XX:MaxRAMPercentage=80.0 -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --add-opens=java.base/java.util=ALL-UNNAMED \
            -cp '/var/runtime/lib/*' com.amazonaws.services.lambda.runtime.api.client.AWSLambda \"\$_HANDLER\""
        ;;
    nodejs)
        from_npm
        bootstrap 'exec node /var/runtime/node_modules/aws-lambda-ric/index.mjs'
        ;;
esac
rm -rf root/opt/engine/{conda-meta,include,man,lib/*.a,lib/jvm/{jmods,lib/src.zip},share/{doc,man}}
chmod -R a-s root
printf '%s\n' root:x:0:0::/:/bin/bash engine:x:999:999::/tmp:/bin/bash >root/etc/passwd
printf '%s\n' root:x:0: engine:x:999: >root/etc/group
cat >Dockerfile <<END
FROM scratch
COPY root /
ENV PATH=/opt/engine/bin:/usr/lib/postgresql/$version/bin:/usr/sbin:/usr/bin LANG=C.UTF-8
END
tar -cf context.tar Dockerfile root

case $engine in
    postgres) programs=(postgres initdb psql pg_basebackup pg_rewind) ;;
    mariadb) programs=(mariadbd mariadb) ;;
    mysql) programs=(mysqld mysql) ;;
    valkey) programs=(valkey-server valkey-cli) ;;
    nodejs) programs=(node) ;;
    *) programs=() ;;
esac
{
    echo 'sh -c "touch /tmp/file"'
    printf '%s --version\n' cat chown cp date env grep mkdir mv rm sed setpriv sleep stat sync timeout "${programs[@]}"
    if [[ $engine == java ]]; then echo 'java -version'; fi
} >check.sh
